"""A storage change is refused if it may make a guest's volume unreachable, and `pvegen diff` states that risk."""

from __future__ import annotations

import shlex
from pathlib import Path

import pytest
from helpers import workstation
from helpers.change_support import describe_cluster
from helpers.diff_support import compare_views
from helpers.runtime_support import read_chapters, run_runtime

from pvegen.pve.storage import KEEP, to_storage_option_name
from pvegen.tables.storage.model import Storage
from pvegen.tables.storage.risks import SAFE_KEYS

STORAGES = """\
rbd: ceph
\tpool guests
\tmonhost 10.0.0.21:6789 10.0.0.22
\tcontent images,rootdir
rbd: plain
\tdisable
\tnodes pve2
rbd: idle
\tpool idle
iscsi: san
\tcontent images
lvm: luns
\tbase san:0.0.0.scsi-1
dir: files
\tpath /
\tcontent iso,backup,vztmpl
nfs: nas
\tcontent snippets,images,rootdir
"""
GUESTS = {
    "pve1/qemu-server/100.conf": "scsi0: ceph:vm-100-disk-0,size=4G\nide2: files:iso/a.iso,media=cdrom\n[old]\nide2: idle:iso/a.iso\n",
    "pve2/qemu-server/101.conf": "unused0: plain:vm-101-disk-0\ncicustom: user=nas:snippets/u.yml\n[old]\nhookscript: idle:snippets/h.pl\nscsi1: luns:vm-101-disk-1\n",
    "pve2/lxc/200.conf": "rootfs: ceph:vm-200-disk-0\nmp0: local:200/vm-200-disk-1.raw,mp=/srv\nhookscript: nas:snippets/h.pl\n",
}


@pytest.fixture(scope="module")
def pve(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("pve")
    files = {f"nodes/{name}": text for name, text in GUESTS.items()}
    for name, text in (files | {"storage.cfg": STORAGES, "priv/ceph/ceph.keyring": "[client.known]\n"}).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return folder


def list_refusals(pve: Path, storage: str, words: str, setup: str = "") -> list[str]:
    chapters = read_chapters("objects", "storage-volumes", "directories").replace("/etc/pve", str(pve))
    commands = f"""{chapters}
        need_failed() {{ echo "$2: $3"; }}
        failed() {{ echo "failed $2: $3"; }}
        is_mounted() {{ [ "$1" = / ]; }}
        is_new_storage() {{ ! value_of "storage/$1" type; }}
        phase=need call=apply makes=yes node=pve1 maker=pve1
        {setup}
        check_storage_volumes rbd {storage} -- {shlex.join(words.split())}"""
    return run_runtime(commands).splitlines()


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("storage", "word", "guests"),
    [
        ("ceph", "pool=other", "100 200"),
        ("ceph", "namespace=other", "100 200"),
        ("ceph", "monhost=10.9.0.21", "100 200"),
        ("ceph", "username=other", "100 200"),
        ("ceph", "disable=1", "100 200"),
        ("ceph", "unset:monhost", "100 200"),
        ("ceph", "nodes=pve1,pve3", "200"),
        ("ceph", "content=images", "200"),
        ("ceph", "content=rootdir", "100"),
        ("ceph", "future-option=1", "100 200"),
        ("plain", "monhost=10.0.0.21", "101"),
        ("san", "nodes=pve1", "101"),
        ("files", "content=backup", "100"),
        ("files", "is_mountpoint=/mnt/absent", "100"),
        ("local", "content=iso", "200"),
        ("nas", "disable=1", "101 200"),
        ("nas", "content=images,rootdir", "101 200"),
    ],
)
def test_change_that_may_cut_off_volumes_is_refused(pve: Path, storage: str, word: str, guests: str) -> None:
    (refusal,) = list_refusals(pve, storage, f"krbd=1 {word}")
    assert refusal.startswith("storage.cuts_volumes")
    assert [guest for guest in ("100", "101", "200") if f" {guest}, " in refusal] == guests.split()


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("storage", "words"),
    [
        ("plain", "unset:nodes"),
        ("ceph", "pool=guests nodes=pve2,pve1 monhost=10.0.0.21,10.0.0.23 username=known prune-backups+=keep-last=3"),
        ("plain", "pool=rbd disable=0 nodes="),
        ("idle", "pool=other disable=1"),
        ("san", "content=none"),
        ("files", "content=iso is_mountpoint=1"),
        ("nas", "content=snippets"),
        ("new", "pool=other"),
    ],
)
def test_harmless_changes_are_accepted(pve: Path, storage: str, words: str) -> None:
    assert list_refusals(pve, storage, words) == []


@pytest.mark.not_quick
def test_secret_command_may_change_the_account_but_not_the_pool(pve: Path) -> None:
    (refusal,) = list_refusals(pve, "ceph", "username=other pool=other", "secret=storage/ceph")
    assert " pool " in refusal


@pytest.mark.not_quick
def test_apply_checks_again_just_before_the_change(pve: Path) -> None:
    (refusal,) = list_refusals(pve, "ceph", "pool=other", "phase=want")
    assert refusal.startswith("failed storage.cuts_volumes")


def test_unreadable_guest_configurations_are_refused(pve: Path) -> None:
    (refusal,) = list_refusals(pve, "idle", "pool=other", "list_guest_disks() { return 1; }")
    assert refusal.startswith("storage.guests_unknown")


@pytest.mark.not_quick
def test_diff_and_scripts_agree_on_the_keys_that_are_always_safe(pve: Path) -> None:
    keys = [key for key in Storage.KEYS if key not in ("id", "type", "keyring", "encrypt", *KEEP)]
    refusals = list_refusals(pve, "ceph", " ".join(f"{to_storage_option_name(key)}=other" for key in keys))
    accepted = {key for key in keys if not any(f" {to_storage_option_name(key)} of " in one for one in refusals)}
    assert accepted == set(SAFE_KEYS) - {"keyring", "encrypt", *KEEP}


@pytest.mark.parametrize(
    ("old", "new", "risk"),
    [
        ('namespace = "a"', 'namespace = "b"', "volumes"),
        ("", "disable = true", "volumes"),
        ("disable = true", "disable = false", "shared"),
        ("", 'nodes = ["pve1"]', "volumes"),
        ('nodes = ["pve1"]', 'nodes = ["pve1", "pve2"]', "shared"),
        ('content = ["images", "rootdir"]', 'content = ["images"]', "volumes"),
        ('content = ["images"]', 'content = ["images", "rootdir"]', "shared"),
        ('content = ["images"]', 'content = ["vm-vol"]', "volumes"),
        ('content = ["vm-vol"]', 'content = ["images"]', "shared"),
        ("", "krbd = true", "shared"),
    ],
)
def test_diff_states_the_risk_for_volumes(old: str, new: str, risk: str, tmp_path: Path) -> None:
    table = '[[storage]]\nid = "ceph"\ntype = "rbd"\npool = "guests"\nmonhost = ["10.0.0.21"]\n'
    head = workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"])
    views = [workstation.load_view_from_text(head + f"{table}{keys}\n", tmp_path) for keys in (old, new)]
    assert [change.risk for change in compare_views(*views).changes] == [risk]


def test_diff_states_the_risk_for_snippets(tmp_path: Path) -> None:
    table = '[[storage]]\nid = "files"\ntype = "dir"\npath = "/srv"\n'
    views = [
        workstation.load_view_from_text(describe_cluster(1, 2, more=f"{table}content = {content}\n"), tmp_path)
        for content in (["backup", "snippets"], ["backup"])
    ]
    assert [change.risk for change in compare_views(*views).changes] == ["volumes"]


@pytest.mark.parametrize(
    ("change", "cut"),
    [
        ("content ct-vol,vm-state,vm-vol images", [2]),
        ("content images,rootdir ct-vol,vm-vol", [1]),
        ("content images,rootdir rootdir,vm-state", [0]),
        ("content vm-vol iso,vm-vol", []),
        ("portals 10.0.0.9 10.0.0.9:4420,10.0.1.9", []),
        ("portals 10.0.0.9 10.0.1.9", [0, 1, 2]),
    ],
)
def test_narrower_content_types_and_nvme_portals_cut_off_only_their_volumes(change: str, cut: list[int]) -> None:
    records = [
        "pve1 qemu-server 100 - scsi0 nas:100/vm-100-disk-0.raw",
        "pve1 qemu-server 100 old vmstate nas:100/vm-100-state-old.raw",
        "pve1 lxc 200 - rootfs nas:200/vm-200-disk-0.raw",
    ]
    commands = f"""{read_chapters("storage-volumes")}
        changed_storage=nas node=pve1
        printf '%s\\n' {shlex.join(records)} | select_cut_volumes {change}"""
    assert run_runtime(commands).splitlines() == [records[number] for number in cut]
