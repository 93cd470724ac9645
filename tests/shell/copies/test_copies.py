"""The step `copy` and the command `copy`, with folders in place of the node's file systems."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers import workstation
from helpers.copies_node import DAY, INSTALLATION, NOW, SECRET_FILE, SINGLE_NODE, TABLES, Node
from helpers.copies_support import SECRET
from helpers.library_support import write_files
from scripts import support

from pvegen.commands import secret_input
from pvegen.node_output.secret_kinds import get_secret_kind, list_secret_names
from pvegen.remote import run_message
from pvegen.remote.secret_transfer import ScriptOutput, SecretTask

pytestmark = [pytest.mark.needs("openssl", "perl"), pytest.mark.core]


@pytest.fixture
def node(tmp_path: Path) -> Node:
    return Node(tmp_path)


def test_apply_makes_the_first_copy_and_no_second(node: Node) -> None:
    assert node.run("want_recent_copy", "check") == "not ok TODO write"
    assert node.verify() == "failed copy.none"
    assert node.run("want_recent_copy; want_recent_copy") == "changed\nsame"
    assert node.list_files() == [f"2027-01-15T080000Z_{INSTALLATION}.copy"]
    origin = b"alone pve1 2027-01-15T080000Z\n"
    assert node.unpack_newest() == {"config.db": b"database\n", "pve1.sh": b"the script\n", "origin": origin}
    assert {path.stat().st_mode & 0o077 for path in (node.folder, *node.folder.iterdir())} == {0}
    assert [*(node.root / "run").iterdir()] == [] and not (node.root / "state/copies").exists()


def test_a_member_copies_the_corosync_files_too_and_only_with_quorum(node: Node) -> None:
    write_files(node.root, {"corosync/authkey": "key", "corosync/corosync.conf": "totem"})
    assert "pve1 has no quorum" in node.run("is_member() { true; }; has_quorum() { false; }; call_copy")
    assert node.list_files() == []
    node.run("is_member() { true; }; has_quorum() { true; }; call_copy")
    assert node.unpack_newest().items() >= {"authkey": b"key", "corosync.conf": b"totem"}.items()


def test_only_the_oldest_copies_of_this_installation_are_pruned(node: Node) -> None:
    others = ["2020-01-01T000000Z_ffffffff.copy", f"2020-01-01T000000Z_{INSTALLATION}.copy.saved", "notes.txt"]
    own = [f"{year}-01-01T000000Z_{INSTALLATION}.copy" for year in (2021, 2022, 2099)]
    write_files(node.folder, dict.fromkeys([*others, *own, f".{INSTALLATION}.new"], "old"))
    node.run("call_copy")
    assert node.list_files() == sorted([*others, own[1], f"2027-01-15T080000Z_{INSTALLATION}.copy"])


def lower_limit(node: Node, count: int) -> None:
    """Gives the node this many copies, and replaces its script with `keep = 5` as any apply does."""
    write_files(node.root, {"state/newest.sh": "copy_keep=5\n", "pve1.sh": "copy_keep=2\n"})
    write_files(node.folder, {f"{2020 + year}-01-01T000000Z_{INSTALLATION}.copy": "" for year in range(count - 1)})
    node.run("call_copy")
    assert node.run("stays_older() { false; }; script_file=$T/pve1.sh digest=new; record_build") == ""


def test_the_timer_keeps_the_earlier_number_until_a_plan_has_the_removal(node: Node) -> None:
    lower_limit(node, 5)
    for plan in ("", "plan_from=file approved_plan=empty;"):
        assert re.match("not ok TODO by plan: .* 3 ", node.run(f"{plan} want_recent_copy"))
    assert node.verify().startswith("failed copy.surplus")
    node.run("call_copy", now=NOW + DAY)
    before = node.list_files()
    assert len(before) == 5

    plan = 'require_planned() { :; }; plan_from=file approved_plan="\nchange copy removal copies/pve1"'
    assert node.run(f"{plan}; want_recent_copy") == "changed\nsame"
    assert node.list_files() == before[-2:]
    assert node.run("print_copy_limit") == "2"


def test_a_lower_number_that_deletes_nothing_needs_no_plan(node: Node) -> None:
    lower_limit(node, 2)
    assert node.run("want_recent_copy; print_copy_limit", "check") == "same\n5"
    assert node.run("want_recent_copy; print_copy_limit") == "same\n2"


def test_an_earlier_number_with_more_digits_stays_in_effect(node: Node) -> None:
    write_files(node.root, {"state/copy/keep": "10\n"})
    assert node.run("print_copy_limit") == "10"


def test_each_installation_gets_its_own_id_and_keeps_it(node: Node) -> None:
    record = node.root / "state/copy/installation"
    node.run("begin_copies")
    assert record.read_text() == f"{INSTALLATION}\n"
    record.unlink()
    node.run("begin_copies")
    assert re.fullmatch(f"(?!{INSTALLATION})[0-9a-f]{{8}}\n", record.read_text())


def test_verify_fails_when_the_newest_copy_is_older_than_two_periods(node: Node) -> None:
    node.run("call_copy")
    assert node.verify(NOW + 2 * DAY) == "same"
    assert node.verify(NOW + 2 * DAY + 1) == node.verify(NOW - 3 * DAY) == "failed copy.old|hours=48"


def test_verify_fails_on_a_changed_or_missing_copy_and_after_a_new_secret(node: Node) -> None:
    node.run("call_copy")
    (copy,) = node.folder.iterdir()
    copy.write_bytes(copy.read_bytes()[:-1])
    assert node.verify() == "failed copy.damaged"
    copy.unlink()
    assert node.verify() == "failed copy.damaged"
    write_files(node.root, {SECRET_FILE: "another long and varied secret\n"})
    assert node.verify() == "failed copy.earlier_secret"
    assert node.run("want_recent_copy; want_recent_copy") == "changed\nsame"


SYSTEM_DISK, UNMOUNTED, UNKNOWN = "is on the system disk", "is not a mountpoint", "is not enabled on this node"


@pytest.mark.parametrize(
    ("files", "reason"),
    [
        ({"storage-mount": "ext4 /dev/mapper/pve-root\n"}, SYSTEM_DISK),
        ({"storage-mount": "ext4 /dev/sda4\n"}, SYSTEM_DISK),
        ({"storage-mount": "zfs rpool/copies\n", "root-mount": "zfs rpool/ROOT/pve-1\n"}, SYSTEM_DISK),
        ({"storage-mount": "zfs rest/copies\n"}, SYSTEM_DISK),
        ({"storage-mount": "ext4 /dev/sda5\n", "root-mount": "zfs rpool/ROOT/pve-1\n"}, SYSTEM_DISK),
        ({"storage-mount": "zfs tank/copies\n", "root-mount": "zfs rpool/ROOT/pve-1\n"}, ""),
        ({"storage-mount": "autofs systemd-1\nnfs4 nas:/srv\n"}, ""),
        ({"device": "root\n"}, SYSTEM_DISK),
        ({"pve/storage.cfg": "nfs: nas\n\tpath HERE/nas\n"}, UNMOUNTED),
        ({"pve/storage.cfg": "cifs: nas\n\tpath HERE/nas\n", "mount-points": "HERE/nas\n"}, ""),
        ({"pve/storage.cfg": "dir: nas\n\tpath HERE/nas\n\tis_mountpoint yes\n"}, UNMOUNTED),
        ({"pve/storage.cfg": "dir: nas\n\tpath HERE/nas\n\tis_mountpoint HERE\n"}, UNMOUNTED),
        ({"pve/storage.cfg": "dir: nas\n\tpath HERE/nas\n\tis_mountpoint HERE\n", "mount-points": "HERE\n"}, ""),
        ({"pve/storage.cfg": "dir: nas\n\tpath HERE/nas/missing\n"}, "No such file"),
        ({"pve/storage.cfg": "dir: nas\n\tpath HERE/nas\n\tdisable\n"}, UNKNOWN),
        ({"pve/storage.cfg": "dir: nas\n\tpath HERE/nas\n\tnodes pve10\n"}, UNKNOWN),
        ({"pve/storage.cfg": "zfspool: nas\n\tpool tank\n"}, UNKNOWN),
        ({"pve/storage.cfg": ""}, UNKNOWN),
        ({SECRET_FILE: ""}, "is waiting for its secret"),
    ],
)
def test_a_copy_needs_the_secret_and_a_mounted_storage_on_another_disk(
    node: Node, files: dict[str, str], reason: str
) -> None:
    write_files(node.root, {name: text.replace("HERE", str(node.root)) for name, text in files.items()})
    assert (reason or "The copy of /etc/pve is in") in node.run("call_copy")
    assert len([*node.root.glob("nas/**/*.copy")]) == (not reason)
    assert (node.root / "nas/pvegen-copies").exists() == (not reason)


def test_an_unusable_storage_is_a_task_of_apply_and_fails_verify(node: Node) -> None:
    write_files(node.root, {"pve/storage.cfg": ""})
    assert node.run("want_recent_copy", "check") == "not ok TODO write"
    assert node.run("want_recent_copy").startswith("not ok TODO mount it")
    assert node.verify().startswith("failed copy.storage|id=nas")


@pytest.mark.parametrize("program", ["stat", "dd"])
def test_a_storage_that_hangs_ends_the_run(node: Node, program: str) -> None:
    """The blocked process survives the signal, and must not keep our output open."""
    node.add_program("timeout", 'shift; case $* in *"$HANGING "*) set -- 1 "$@" ;; *) set -- 60 "$@" ;; esac\nexec /usr/bin/timeout "$@"')  # fmt: skip
    node.add_program(program, 'trap "" TERM; while [ -e "$T/hanging" ]; do sleep 0.1; done; exit 1')
    (node.root / "hanging").touch()
    try:
        assert "did not respond" in node.run(f"export HANGING={program}; call_copy")
    finally:
        (node.root / "hanging").unlink()
    assert node.list_files() == []


@pytest.mark.parametrize(
    ("program", "commands", "reason"),
    [
        ("dd", 'echo half >"${2#of=}"; echo "No space left on device" >&2; exit 1', "No space left"),
        ("dd", 'echo half >"${2#of=}"', "differ"),
        (
            "openssl",
            'case $* in *" -d "*) cat >/dev/null; echo other ;; *) exec /usr/bin/openssl "$@" ;; esac',
            "opened",
        ),
    ],
)
def test_a_bad_copy_gets_no_name_and_prunes_nothing(node: Node, program: str, commands: str, reason: str) -> None:
    earlier = [f"{year}-01-01T000000Z_{INSTALLATION}.copy" for year in (2021, 2022, 2023)]
    write_files(node.folder, dict.fromkeys(earlier, "old"))
    node.add_program(program, commands)
    result = node.run("want_recent_copy")
    assert result.startswith("failed copy.failed") and reason in result and "changed" not in result
    assert (node.list_files(), node.verify()) == (earlier, "failed copy.none")
    assert [*(node.root / "run").iterdir()] == []


@pytest.mark.parametrize(
    ("secret", "is_accepted"),
    [
        ("Zm9yIHRoZSB0ZXN0IG9u", True),
        ("Zm9yIHRoZSB0ZXN0IG9", False),
        ("abcdefg" * 5, False),
        (f"{SECRET} ", False),
        (f"{SECRET}ü", False),
    ],
)
def test_only_a_strong_secret_replaces_the_present_one(node: Node, secret: str, is_accepted: bool) -> None:
    result = node.run(f"secret=copies only=copy password='{secret}'; want_copy_secret pve1")
    assert result == "warning\nchanged" if is_accepted else result.startswith("stop the secret needs")
    assert (node.root / SECRET_FILE).read_text() == f"{secret if is_accepted else SECRET}\n"


def test_a_prompt_asks_twice_and_refuses_a_mistyped_secret(node: Node) -> None:
    typing = f"secret=copies password_fd='' typed='{SECRET}'; ask_password() {{ password=$typed typed=$second; }}"
    assert node.run(f"{typing}; second='{SECRET}'; want_copy_secret pve1") == "same"
    assert "entries differ" in node.run(f"{typing}; second='{SECRET}s'; want_copy_secret pve1")


def test_the_workstation_explains_the_secret_and_refuses_a_mistyped_one(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    assert list_secret_names(support.build(SINGLE_NODE + TABLES)["pve1"].encode()) == ["copies"]
    assert get_secret_kind("copies").scope == "cluster"
    entries = iter([SECRET, f"{SECRET}s"])
    monkeypatch.setattr(secret_input, "_has_terminal", lambda: True)
    monkeypatch.setattr(secret_input, "prompt_password", lambda _: next(entries))
    task = SecretTask("copies", [])
    assert secret_input.ask_for_secrets([task], ScriptOutput([], print)) == ([], [task])
    assert run_message("secret_of_copies") in " ".join(capsys.readouterr().err.split())


def test_a_description_without_the_table_gets_none_of_its_code() -> None:
    script = support.build(workstation.describe_small_cluster(target="pve-9") + "[watch]\n")["pve1"]
    assert re.findall(r"pvegen-cop|CHAPTER copy |call_copy|_copy_(?:timer|secret|cipher|storage)", script) == []
