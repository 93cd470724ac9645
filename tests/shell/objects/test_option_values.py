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
REPLICATION = ("replication.cfg", "replication.cfg/100-0", "local: 100-0\n")
USER = ("user.cfg", "user/anna@pve", "user:anna@pve:1:")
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
    "cleared retention": (JOB, "\tprune-backups keep-daily=7\n", ["prune-backups+=keep-daily=7,keep-last=0"], []),
    "added retention": (JOB, "\tprune-backups keep-daily=7,keep-last=2\n", ["prune-backups+=keep-daily=7,keep-last=0"], ["--prune-backups keep-daily=7,keep-last=0"]),
    "unticked box": (DATACENTER, "crs: ha=static\n", ["crs+=ha-rebalance-on-start=0"], []),
    "only an unticked box": (DATACENTER, "", ["tag-style+=case-sensitive=0"], []),
    "lost tick": (DATACENTER, "crs: ha=static\n", ["crs+=ha-rebalance-on-start=1"], ["--crs ha-rebalance-on-start=1,ha=static"]),
    "lost part that is on by default": (DATACENTER, "webauthn: rp=a\n", ["webauthn+=allow-subdomains=0"], ["--webauthn allow-subdomains=0,rp=a"]),
    "default schedule": (REPLICATION, "", ["schedule=*/15"], []),
    "lost schedule": (REPLICATION, "", ["schedule=*/5"], ["--schedule */5"]),
    "auto without mail": (JOB, "\tnotification-mode notification-system\n", ["notification-mode:=auto"], []),
    "auto with mail": (JOB, "\tmailto root\n\tnotification-mode legacy-sendmail\n", ["notification-mode:=auto"], []),
    "auto with new mail": (JOB, "\tnotification-mode notification-system\n", ["mailto=root", "notification-mode:=auto"], ["--mailto root", "--notification-mode auto"]),
    "mail to nobody": (JOB, "\tnotification-mode legacy-sendmail\n", ["notification-mode:=auto"], ["--notification-mode auto"]),
    "expiry within a day": (USER, "13601:\n", ["expire=100000"], []),
    "expiry a day earlier": (USER, "13600:\n", ["expire=100000"], ["--expire 100000"]),
    "later expiry": (USER, "100001:\n", ["expire=100000"], ["--expire 100000"]),
    "no expiry": (USER, "0:\n", ["expire=1"], ["--expire 1"]),
    "unwanted expiry": (USER, "1:\n", ["expire=0"], ["--expire 0"]),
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
