"""`apply` examines a disk again right before it creates or starts an OSD, long after the requirements were tested."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.guard_support import run_during_apply
from helpers.runtime_support import mock_output

CHAPTERS = ("ceph", "cluster", "disk-identity", "empty-disks")
# Ceph answers, and has no OSD on the disk.
NEW_OSD = """
can_use_ceph() { :; }
has_ceph_partition() { false; }
list_osd_volumes() { :; }
conditionally() { :; }
make_so() { shift; run osd "$@"; }
"""
# Ceph has osd.1 on the disk, and its unit is stopped.
STOPPED_OSD = """
ceph_disk=sdx osd_id=1 osd_uuid=a-b osd_path=volume osd_map='osd 1 up in started a-b' other_nodes=pve2=10.0.0.2
systemctl() { false; }
wait_for() { :; }
look_member() { :; }
read_osd_map() { :; }
leave_to_people() { :; }
"""


def create_osd(folder: Path, contents: str = "") -> list[str]:
    commands = f"{NEW_OSD}{mock_output('list_disk_contents', contents)}want_ceph_disk sdx"
    return run_during_apply(folder, commands, *CHAPTERS)


def test_an_osd_is_created_only_on_a_disk_that_is_still_empty(tmp_path: Path) -> None:
    assert create_osd(tmp_path) == ["run pveceph osd create sdx"]
    assert create_osd(tmp_path, "signature xfs") == ["stop disk sdx for Ceph is no longer empty"]


def test_no_osd_is_created_while_the_guests_cannot_be_read(tmp_path: Path) -> None:
    """A disk that is passed through to a guest may be blank. Here pmxcfs has a database, but is not running."""
    (tmp_path / "config.db").touch()
    assert create_osd(tmp_path) == ["stop a guest may use disk sdx: the guests' configurations cannot be read"]
    (tmp_path / "pve/nodes").mkdir(parents=True)
    assert create_osd(tmp_path) == ["run pveceph osd create sdx"]


@pytest.mark.parametrize(
    ("host", "result"),
    [("pve1", "run ceph-volume lvm activate 1 a-b"), ("pve2", "stop sdx holds an OSD of node pve2")],
)
def test_a_stopped_osd_is_started_only_if_no_other_node_has_run_it(tmp_path: Path, host: str, result: str) -> None:
    """Two nodes that run one OSD on a shared disk destroy its data."""
    commands = f"{STOPPED_OSD}{mock_output('list_ceph_daemons', f'osd {host} 1')}want_osd_running"
    assert run_during_apply(tmp_path, commands, *CHAPTERS) == [result]
