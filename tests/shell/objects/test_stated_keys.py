"""A deleted key that has left an unsafe value fails verify, until the description or the node has a safe one."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.runtime_support import read_chapters, run_runtime

from pvegen.pve.deleted_keys import format_safe_values, list_judged_options, load_deleted_keys

pytestmark = pytest.mark.not_quick

SETUP = """
phase=want step=any line_break='\n'
save() { printf %s "$2" >"$1"; }
failed() { echo "$2"; }
report_task() { echo "$2"; }
detail() { :; }
cluster_values() { printf %s "$present"; }
"""
OPTIONS = [(prefix, option) for prefix, options in list_judged_options().items() for option in options]


def run(folder: Path, call: str, commands: str) -> list[str]:
    """Returns the IDs of the reported faults."""
    chapters = read_chapters("objects", "host-files")
    return run_runtime(f"{chapters}{SETUP}state_dir={folder} call={call}\n{commands}").split()


@pytest.mark.parametrize(("prefix", "option"), OPTIONS)
def test_an_option_is_judged_only_after_it_was_applied_with_an_unsafe_value(
    tmp_path: Path, prefix: str, option: str
) -> None:
    judge = f"thing={prefix}one; expect_stated_options"
    deleted = f"present=weak {judge} comment=x"
    assert run(tmp_path, "check", f"{judge} {option}=weak") == run(tmp_path, "verify", deleted) == []

    assert run(tmp_path, "apply", f"{judge} {option}=weak") == []
    fault = [f"stated.unsafe|subject={prefix}one|key={option.replace('-', '_')}"]
    assert run(tmp_path, "apply", deleted) == run(tmp_path, "verify", deleted) == fault

    assert run(tmp_path, "apply", f"present='' {judge} comment=x") == []
    assert run(tmp_path, "verify", deleted) == []


@pytest.mark.parametrize(
    ("mode", "owner", "unsafe"),
    [
        ("0775", "", "mode"),
        ("4755", "", "mode"),
        ("0755", "", ""),
        ("0644", "1234", "owner"),
        ("0640", ":1234", "group"),
        ("0644", ":1234", ""),
        ("0640", "root:root", ""),
    ],
)
def test_a_files_deleted_attribute_is_judged_by_the_access_that_it_gives(
    tmp_path: Path, mode: str, owner: str, unsafe: str
) -> None:
    user, _, group = owner.partition(":")
    answers = {"%a": mode.removeprefix("0"), "%U": user or "root", "%G": group or "root"}
    cases = " ".join(f"{form}) echo {answer} ;;" for form, answer in answers.items())
    judge = f"print_attribute() {{ case $2 in {cases} esac; }}; expect_stated_attributes /file"
    assert run(tmp_path, "apply", f"{judge} {mode} '{owner}'") == []
    assert run(tmp_path, "verify", f"{judge} '' ''") == [f"stated.unsafe|subject=/file|key={unsafe}"] * bool(unsafe)


@pytest.mark.parametrize(("call", "outcome"), [("verify", "failure"), ("apply", "task")])
def test_an_unsafe_value_fails_verify_and_is_a_task_of_apply(tmp_path: Path, call: str, outcome: str) -> None:
    stubs = "failed() { echo failure; }; report_task() { echo task; }"
    assert run(tmp_path, call, f"{stubs}; report_unsafe_value zfs/a sync disabled") == [outcome]


def test_the_record_ends_only_once_the_node_has_a_safe_value(tmp_path: Path) -> None:
    judge = "expect_stated_key zfs/{} dataset.sync '{}' echo {}\n"
    run(tmp_path, "apply", judge.format("a", "disabled", "standard") + judge.format("b", "disabled", "standard"))
    run(tmp_path, "apply", judge.format("a", "standard", "standard") + judge.format("b", "standard", "disabled"))
    deleted = judge.format("a", "", "disabled") + judge.format("b", "", "disabled")
    assert run(tmp_path, "verify", deleted) == ["stated.unsafe|subject=zfs/b|key=sync"]


def test_an_imported_key_with_a_safe_value_leaves_the_record_unchanged(tmp_path: Path) -> None:
    run(tmp_path, "apply", "expect_stated_key zfs/a dataset.sync disabled echo standard")
    imported = "described_objects='imported key/storage/nas/smbversion'\n"
    assert run(tmp_path, "apply", imported + "expect_stated_key storage/nas storage.smbversion '' echo 3") == []
    assert (tmp_path / "unsafe-keys").read_text() == "zfs/a sync\n"


def test_each_key_with_safe_values_is_kept_and_judged_by_a_step() -> None:
    data = load_deleted_keys()
    kept = {(table, key) for one_class in data["kept"].values() for table, keys in one_class.items() for key in keys}
    assert {(table, key) for table, keys in data["safe"].items() for key in keys} <= kept

    judged = {f"{prefix.removesuffix('/')}.{option}" for prefix, option in OPTIONS}
    code = read_chapters("host-files", "datasets", "ceph")
    for name in {pattern.partition("=")[0] for pattern in format_safe_values()} - judged:
        assert f" {name} " in code or name in ("ceph.pool.size", "ceph.pool.min_size")


@pytest.mark.parametrize("key", ["size", "min_size"])
def test_a_pool_must_not_keep_a_deleted_size_of_one(tmp_path: Path, key: str) -> None:
    judge = f"{read_chapters('ceph')}\nget_pool_setting() {{ echo 1; }}; ceph_pool=vms; expect_stated_pool_sizes"
    assert run(tmp_path, "apply", f"{judge} {key}=1") == []
    assert run(tmp_path, "verify", judge) == [f"stated.unsafe|subject=ceph-pool/vms|key={key}"]
