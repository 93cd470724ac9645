"""The keys of encrypted OSDs in scheduled copies."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path

import pytest
from helpers.copies_node import DAY, NOW, SECRET_FILE, Node
from helpers.copies_support import SECRET
from helpers.library_support import write_files

pytestmark = [pytest.mark.needs("openssl", "perl"), pytest.mark.core]

FIRST, SECOND, UNENCRYPTED = (f"{digit * 8}-1111-4222-8333-444444444444" for digit in "abc")
KEYS = {FIRST: "Zmlyc3Q/+a2V5==", SECOND: "c2Vjb25k/+a2V5=="}
DISK = "/dev/disk/by-id/ata-data"
CEPH = """case $* in
    *"osd dump"*) cat "$T/osd-map" ;;
    *"config-key dump dm-crypt/osd/ "*) cat "$T/monitor-keys" ;;
    *) exit 22 ;;
esac"""


class CephNode(Node):
    """A node that keeps two copies, and whose Ceph has two encrypted OSDs and an unencrypted one."""

    def __init__(self, root: Path) -> None:
        super().__init__(root)
        self._now = NOW
        write_files(root, {"pve/ceph.conf": ""})
        self.add_program("ceph", CEPH)
        self.set_ceph([FIRST, SECOND, UNENCRYPTED], keys=[FIRST, SECOND])

    def set_ceph(self, osds: Sequence[str], keys: Sequence[str]) -> None:
        osd_map = "".join(f"osd.{number} up in weight 1 exists,up {uuid}\n" for number, uuid in enumerate(osds))
        stored = {f"dm-crypt/osd/{uuid}/luks": KEYS[uuid] for uuid in keys}
        write_files(self.root, {"osd-map": osd_map, "monitor-keys": json.dumps(stored, indent=4)})

    def silence_ceph(self) -> None:
        for answer in ("osd-map", "monitor-keys"):
            (self.root / answer).unlink()

    def copy(self, days: int = 1) -> str:
        """Makes one copy a day, and returns the last output."""
        for _ in range(days):
            self._now += DAY
            output = self.run('announce() { echo "$1"; }; call_copy', now=self._now)
            assert "The copy of /etc/pve is in" in output and not any(key in output for key in KEYS.values()), output
        return output

    def read_copied_keys(self) -> dict[str, str]:
        lines = self.unpack_newest().get("ceph-osd-keys", b"").decode().splitlines()
        keys = dict(line.split(" ") for line in lines)
        assert len(keys) == len(lines)
        return keys


@pytest.fixture
def node(tmp_path: Path) -> CephNode:
    node = CephNode(tmp_path)
    node.copy()
    return node


def test_the_keys_are_written_only_into_the_encrypted_copy(node: CephNode) -> None:
    files = [path for path in node.root.rglob("*") if path.is_file()]
    assert [path.name for path in files if KEYS[FIRST].encode() in path.read_bytes()] == ["monitor-keys"]
    assert node.read_copied_keys() == KEYS


@pytest.mark.parametrize("fault", ["silent", "no keys", "one key", "no OSDs", "keys unreadable", "no ceph.conf"])
def test_the_keys_outlast_the_pruning_if_ceph_does_not_provide_them(node: CephNode, fault: str) -> None:
    osds = [] if fault == "no OSDs" else [FIRST, SECOND, UNENCRYPTED]
    node.set_ceph(osds, keys=[SECOND] if fault == "one key" else [])
    if fault == "silent":
        node.silence_ceph()
    elif fault == "keys unreadable":
        (node.root / "monitor-keys").unlink()
    elif fault == "no ceph.conf":
        (node.root / "pve/ceph.conf").unlink()
    assert "lacks keys" not in node.copy(days=2)
    assert (node.read_copied_keys(), len(node.list_files())) == (KEYS, 2)


def test_the_key_of_a_purged_osd_is_dropped(node: CephNode) -> None:
    node.set_ceph([SECOND, UNENCRYPTED], keys=[])
    assert "lacks keys" not in node.copy()
    assert node.read_copied_keys() == {SECOND: KEYS[SECOND]}


def test_a_reinstalled_node_takes_the_keys_from_its_earlier_installation(node: CephNode) -> None:
    (node.root / "state/copy/osds").unlink()
    write_files(node.root, {"state/copy/installation": "89abcdef\n"})
    node.silence_ceph()
    node.copy()
    assert node.read_copied_keys() == KEYS


@pytest.mark.parametrize("cure", ["Ceph answers", "earlier secret"])
def test_the_last_copy_with_the_keys_is_kept_while_it_needs_another_secret(node: CephNode, cure: str) -> None:
    [last_with_keys] = node.list_files()
    node.silence_ceph()
    write_files(node.root, {SECRET_FILE: "another long and varied secret\n"})
    assert last_with_keys in node.copy(days=3)
    assert (node.read_copied_keys(), node.list_files()[:-2]) == ({}, [last_with_keys])

    if cure == "Ceph answers":
        node.set_ceph([FIRST, SECOND], keys=[FIRST, SECOND])
    else:
        write_files(node.root, {SECRET_FILE: f"{SECRET}\n"})
    assert "lacks keys" not in node.copy()
    assert (node.read_copied_keys(), len(node.list_files())) == (KEYS, 2)


class OsdNode(CephNode):
    """A node whose description has an encrypted OSD."""

    description = (
        CephNode.description.replace("[copies]", f'[[node.osd]]\ndev = "{DISK}"\nencrypted = true\n[copies]')
        + '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]\n'
    )

    def run_step(self, call: str, uuid: str, setup: str = "") -> str:
        """Runs the step without its timer and its secret. The disk has the OSD with this UUID, if any."""
        tags = f"ceph.type=block,ceph.osd_id=1,ceph.osd_fsid={uuid},ceph.cluster_fsid=a-b,ceph.encrypted={int(uuid in KEYS)}"
        self.add_program("lvs", f"echo '{DISK}(0);osd-block;/dev/ceph/block;{tags}'" if uuid else "")
        return self.run(f"want_copy_timer() {{ :; }}; want_copy_secret() {{ :; }}; {setup} step_copy", call, NOW + DAY)


def test_a_new_encrypted_osd_gets_a_copy_at_once(tmp_path: Path) -> None:
    node = OsdNode(tmp_path)
    node.set_ceph([FIRST, UNENCRYPTED], keys=[FIRST])
    node.copy()
    show_plan = 'conditionally() { echo "perhaps $1"; };'
    assert node.run_step("check", FIRST, show_plan) == node.run_step("check", UNENCRYPTED, show_plan) == "same"
    assert node.run_step("check", "", show_plan) == "same\nperhaps request_copy"

    node.set_ceph([FIRST, SECOND], keys=[FIRST, SECOND])
    assert node.run_step("verify", SECOND) == "failed copy.lacks_new_key|osd=osd.1"
    assert node.run_step("apply", SECOND, "now=$((now + 1));") == "changed"
    assert node.read_copied_keys() == KEYS
    assert node.run_step("verify", SECOND) == "same"
