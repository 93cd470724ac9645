"""The scripts compare the options of pvegen/pve/options.toml as Proxmox VE stores them, and never replace a backup key."""

from __future__ import annotations

import json
import shlex
from pathlib import Path

import pytest
from helpers import pve_values
from helpers.runtime_support import read_chapters, run_runtime
from helpers.storages_support import HEAD

from pvegen.pve.options import load_options

JOB, REALM = ("jobs.cfg", "job/one", "vzdump: one\n"), ("domains.cfg", "realm/one", "ldap: one\n")
DATACENTER = ("datacenter.cfg", "options", "")
# The object, its stored options, the described words, and the options that the script passes.
CASES = {
    "unset is not false": (JOB, "", ["remove:=0"], ["--remove 0"]),
    "stored false": (JOB, "\tremove no\n", ["remove:=0"], []),
    "order within a name": (REALM, "\tgroup_dn ou=a,ou=b\n", ["group_dn:=ou=b,ou=a"], ["--group_dn ou=b,ou=a"]),
    "repeated": (JOB, "\texclude-path /b\n\texclude-path /a b\n", ["exclude-path:=/a b", "exclude-path:=/b"], []),
    "one more repeated": (JOB, "\texclude-path /b\n\texclude-path /a\n", ["exclude-path:=/a"], ["--exclude-path /a"]),
    "unnamed part": (JOB, "\tfleecing 1,storage=local\n", ["fleecing+=enabled=1,storage=local"], []),
    "unnamed part replaced": (JOB, "\tfleecing 1,storage=a\n", ["fleecing+=enabled=0"], ["--fleecing enabled=0,storage=a"]),
    "list in a part": (DATACENTER, "tag-style: color-map=b:000000;a:ffffff\n", ["tag-style+=color-map=a:ffffff;b:000000"], []),
    "first word of a part": (DATACENTER, "webauthn: rp=Our site\n", ["webauthn+=rp=Our"], ["--webauthn rp=Our"]),
    "digit in a name": (DATACENTER, "u2f: appid=https://a\n", ["u2f+=appid=https://a"], []),
    "required part": (DATACENTER, "", ["replication+=network=10.0.0.0/24"], ["--replication network=10.0.0.0/24,type=secure"]),
    "key of a Yubico server": (REALM, "\ttfa type=yubico,key=word\n", ["tfa+=type=oath"], ["--tfa (hidden)"]),
}  # fmt: skip


@pytest.fixture(scope="module")
def functions() -> str:
    return pve_values.extract_functions(HEAD.format(target="pve-9") + '[datacenter]\nkeyboard = "de"\n')


def list_passed_options(
    functions: str, folder: Path, place: tuple[str, ...], stored: str, words: list[str]
) -> list[str]:
    file, thing, header = place
    (folder / file).write_text(header + stored, "utf-8")
    lines = [pve_values.format_folder_assignment(folder), f"thing={thing} thing_create=x"]
    found = pve_values.run_shell(functions, [*lines, f'thing_is {shlex.join(words)}; printf "%s\\n" "$thing_differs"'])
    return [line for line in found if line.startswith("--")]


@pytest.mark.parametrize("name", CASES)
def test_only_a_real_difference_is_passed_to_proxmox(name: str, functions: str, tmp_path: Path) -> None:
    place, stored, words, passed = CASES[name]
    assert list_passed_options(functions, tmp_path, place, stored, words) == passed


def test_the_scripts_know_each_unnamed_part(functions: str, tmp_path: Path) -> None:
    for kind, options in load_options().items():
        for option in (one for one in options.values() if one.part and one.part == one.unnamed):
            place, line = (JOB, "\t{} 1\n") if kind == "backup" else (DATACENTER, "{}: 1\n")
            words = [f"{option.name}+={option.part}=1"]
            assert list_passed_options(functions, tmp_path, place, line.format(option.name), words) == []


KEY = json.dumps({"kdf": None, "data": "b25l", "fingerprint": "ab:cd"})


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("given", "stored", "fingerprint", "refusal"),
    [
        (KEY, "", "", ""),
        (KEY, KEY, "ab:cd", ""),
        (KEY, "", "ab:cd", ""),
        (KEY, KEY.replace("b25l", "dHdv"), "ab:cd", "storage.key_other"),
        (KEY, "", "12:34", "storage.key_other"),
        (KEY.replace("null", '{"Scrypt": {}}'), "", "", "storage.key_invalid"),
        ("a password", "", "", "storage.key_invalid"),
    ],
)
def test_only_a_first_or_lost_encryption_key_is_accepted(
    given: str, stored: str, fingerprint: str, refusal: str, tmp_path: Path
) -> None:
    (tmp_path / "given").write_text(given)
    if stored:
        (tmp_path / "stored").write_text(stored + "\n\n")
    commands = f"""{read_chapters("storage-keys", "secret-files")}
        need_failed() {{ echo "$2"; }}
        value_of() {{ value={fingerprint}; [ -n "$value" ]; }}
        limit_password=60 secret_do=x data_file={tmp_path}/given encryption_key={tmp_path}/stored
        need_storage_key one
    """
    assert run_runtime(commands).strip().partition("|")[0] == refusal


POOL = "pool 2 'one' replicated size 3 min_size 2 crush_rule 0 pg_num 20 pgp_num 20 pg_num_target 16 autoscale_mode off stripe_width 0 pg_num_min 8 target_size_ratio 0.5 application rbd"


@pytest.mark.parametrize(
    ("words", "changed"),
    [
        ("pg_autoscale_mode=off pg_num=16 pg_num_min=8 target_size=0 target_size_ratio=0.5", ""),
        ("pg_autoscale_mode=on pg_num=64", ""),
        ("pg_autoscale_mode=off pg_num=64 pg_num_min=32", "pg_num=64 pg_num_min=32"),
        ("pg_autoscale_mode=warn pg_num=4 pg_num_min=2 target_size=9", "pg_num_min=2 target_size_bytes=9 pg_num=4"),
    ],
)
def test_placement_groups_are_changed_in_an_order_that_ceph_accepts(words: str, changed: str) -> None:
    commands = f"""{read_chapters("ceph-pools")}
        ask_ceph() {{ echo "{POOL}"; }}
        ceph_pool=one pool_difference='' pool_risks=''
        read_described_pool {words}
        compare_pool_tuning
        echo $changed_tuning
    """
    assert run_runtime(commands).strip() == changed
