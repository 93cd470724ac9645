"""Tests the Ceph checks of update.sh before a node reboots, and its handling of the noout flag."""

from __future__ import annotations

import json

import pytest
from helpers.update_support import LOCK, ScriptedNode


def mock_ceph(
    node: ScriptedNode,
    *,
    health: str = "HEALTH_OK",
    check: str = "",
    has_manager: bool = True,
    state: str = "active+clean",
    flags: str = "sortbitwise",
    osds: tuple[int, ...] = (0, 3),
    unsafe: str = "none",
) -> None:
    """Mocks Ceph on a node without /etc/ceph/ceph.conf. `unsafe` is the kind of daemon for which ok-to-stop fails."""
    node.write("etc/pve/ceph.conf", "[global]\n\tmon_host = 10.0.0.1\n")
    status = {
        "health": {"status": health, "checks": {check: {"summary": {"message": f"summary of {check}"}}}},
        "mgrmap": {"available": has_manager},
        "pgmap": {
            "pgs_by_state": [{"state_name": name, "count": 1} for name in ("active+clean", state)] if state else []
        },
    }
    node.mock(
        "ceph",
        f"""
        [ "$1" = -c ] && shift 2 || exit 1
        case $* in
            status*) echo '{json.dumps(status)}' ;;
            'osd dump'*) echo 'flags {flags}' ;;
            'osd ls-tree pve1'*) {f"echo {' '.join(map(str, osds))}" if osds else "exit 2"} ;;
            'mon dump'*) echo '0: v1:10.0.0.1:6789/0 mon.{"pve1" if osds else "pve2"}' ;;
            'node ls'*) echo '{json.dumps({"mds": {"pve1" if osds else "pve10": ["files-a"]}})}' ;;
            '{unsafe} ok-to-stop '*) exit 16 ;;
        esac""",
    )


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("ceph", "refusal"),
    [
        ({}, ""),
        ({"state": ""}, ""),
        ({"health": "HEALTH_WARN", "check": "OSDMAP_FLAGS", "state": "active+clean+scrubbing"}, ""),
        ({"osds": (), "unsafe": "osd"}, ""),
        ({"osds": (), "unsafe": "mon"}, ""),
        ({"health": "HEALTH_WARN", "check": "MON_DOWN"}, "summary of MON_DOWN"),
        ({"health": "HEALTH_WARN", "check": "OSD_DOWN"}, "summary of OSD_DOWN"),
        ({"health": "HEALTH_WARN", "state": "active+undersized+degraded"}, "active+undersized+degraded"),
        ({"health": "HEALTH_ERR", "check": "OSD_FULL"}, "HEALTH_ERR (health checks: OSD_FULL)"),
        ({"health": "HEALTH_ERR", "check": "AUTH_INSECURE_SERVICE_TICKETS"}, ""),
        ({"has_manager": False}, "no active manager"),
        ({"osds": (), "unsafe": "mds"}, ""),
        ({"unsafe": "mds"}, "no other node has a standby metadata server"),
        ({"health": "HEALTH_WARN", "check": "FS_DEGRADED"}, "summary of FS_DEGRADED"),
        ({"unsafe": "osd"}, "min_size"),
        ({"unsafe": "mon"}, "monitors would lose their quorum"),
    ],
)
def test_a_node_reboots_only_if_ceph_can_spare_it(node: ScriptedNode, ceph: dict[str, object], refusal: str) -> None:
    node.write(LOCK, "format 2\n")
    mock_ceph(node, **ceph)  # type: ignore[arg-type]
    done = node.call("run_reboot")
    assert done.returncode == (78 if refusal else 0) and refusal in done.stderr
    assert bool(node.list_calls("systemctl reboot")) != bool(refusal)


@pytest.mark.parametrize("check", ["AUTH_INSECURE_SERVICE_KEY_TYPE", "OSD_FULL"])
def test_old_keys_get_a_pointer_to_the_manual(node: ScriptedNode, check: str) -> None:
    mock_ceph(node, health="HEALTH_ERR", check=check)
    assert ("Ceph manual" in node.call("warn_of_old_ceph_keys").stdout) == (check != "OSD_FULL")


@pytest.mark.not_quick
def test_briefly_peering_placement_groups_do_not_block_the_reboot(node: ScriptedNode) -> None:
    mock_ceph(node, state="peering")
    with (node.bin / "sleep").open("a") as sleep:
        sleep.write(f"sed -i s/peering/active+clean/ {node.bin}/ceph\n")
    assert node.call("require_ceph_can_spare_node").returncode == 0


@pytest.mark.not_quick
def test_unresponsive_ceph_blocks_the_reboot_unless_it_has_no_monitor_yet(node: ScriptedNode) -> None:
    mock_ceph(node)
    node.mock("ceph", "exit 124")
    assert "Ceph does not answer" in node.call("require_ceph_can_spare_node").stderr
    node.write("etc/pve/ceph.conf", "[global]\n\tfsid = 1\n")
    assert node.call("require_ceph_can_spare_node").returncode == 0


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("flags", "calls"), [("sortbitwise", ["osd set noout", "osd unset noout"]), ("noout,sortbitwise", [])]
)
def test_the_noout_flag_of_an_administrator_stays(node: ScriptedNode, flags: str, calls: list[str]) -> None:
    node.write(LOCK, "format 2\nevacuated\n")
    mock_ceph(node, flags=flags)
    assert node.call("run_reboot").returncode == node.call("run_back").returncode == 0
    assert node.list_calls("osd (un)?set noout") == calls


@pytest.mark.not_quick
def test_the_noout_flag_of_the_previous_release_is_unset(node: ScriptedNode) -> None:
    node.write(LOCK)
    mock_ceph(node, flags="noout")
    assert node.call("run_back").returncode == 0 and node.list_calls("osd unset noout")
