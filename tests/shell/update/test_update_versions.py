"""How update.sh treats nodes with different minor versions, and obstacles that only Proxmox VE's API reports."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.update_support import LOCK, ScriptedNode

pytestmark = pytest.mark.not_quick

TOO_OLD = {"guest-identity-unsupported": {"version": "9.2.11", "required-version": "9.2.33"}}
UNKNOWN = {"future-obstacle": ["a", "b"]}
KNOWN = {"unavailable_storages": ["iso"], "unavailable-resources": ["usb0"]}
DUE = "guests packages x"


def find_next_node(node: ScriptedNode, packages: dict[str, str], answers: dict[str, str]) -> str:
    """Returns the node that the survey selects. `packages` has each node's line for pve-manager."""
    for name, line in packages.items():
        node.write(f"package/{name}", line + "\n")
        node.write(f"answer/{name}", answers.get(name, DUE) + "\n")
    done = node.run(f"""on_node() {{ cat; cat {node.root}/package/$1; }}
        query_node() {{ cat {node.root}/answer/$1; }}
        survey_nodes >/dev/null; say "${{next% *}}" """)
    return done.stdout.strip()


@pytest.mark.parametrize(
    ("versions", "answers", "expected"),
    [
        ("9.3.1 9.2.11 9.3.1", {}, "pve2"),
        ("9.2.11 9.2.33 9.2.9", {}, "pve3"),
        ("8.0.3 7.4-17 7.4-3", {}, "pve3"),
        ("9.3.1 9.3.1 9.3.1", {}, "pve1"),
        ("? 9.3.1 9.3.1", {}, "pve2"),
        ("9.3.1 9.2.11 9.3.1", {"pve2": "mount medium x"}, "pve2"),
        ("9.3.1 9.2.11 9.3.1", {"pve2": "- - x"}, "pve1"),
        ("9.3.1 9.2.11 9.3.1", {"pve2": "! ! x"}, "pve1"),
        ("8.4.1 8.2.2 8.4.1", {"pve2": "guests upgrade x", "pve3": "guests packages-first x"}, "pve3"),
    ],
)
def test_the_oldest_node_of_a_rank_is_next(
    node: ScriptedNode, versions: str, answers: dict[str, str], expected: str
) -> None:
    packages = {f"pve{number}": f"pve-manager\t{version}" for number, version in enumerate(versions.split(), 1)}
    assert find_next_node(node, packages, answers) == expected


def test_a_begun_update_precedes_older_nodes(node: ScriptedNode) -> None:
    node.write(LOCK)
    assert find_next_node(node, {"pve1": "9.3.1", "pve2": "9.2.11", "pve3": "9.2.11"}, {}) == "pve1"


def test_the_versions_of_alt_linux_are_compared(tmp_path: Path) -> None:
    node = ScriptedNode(tmp_path, "alt-p11")
    node.mock("ssh", "case $* in *' rpm -q pve-manager') echo pve-manager-9.0.11-alt2.x86_64 ;; esac")
    assert node.call("query_sortable_version", "pve2", "guests").stdout == "000900000011\n"


@pytest.mark.parametrize(
    ("obstacles", "expected"),
    [
        ({}, "migrate pve2,pve3"),
        ({"pve2": {}, "pve3": KNOWN}, "migrate pve2,pve3"),
        ({"pve2": TOO_OLD}, "migrate pve3"),
        ({"pve2": UNKNOWN}, "migrate pve3"),
        ({"pve2": TOO_OLD, "pve3": TOO_OLD}, "blocked pve2,pve3"),
        ({"pve2": TOO_OLD | UNKNOWN, "pve3": TOO_OLD}, "blocked pve3"),
        ({"pve2": UNKNOWN, "pve3": TOO_OLD | UNKNOWN}, "shutdown -"),
    ],
)
@pytest.mark.parametrize("tool", ["qm", "pct"])
def test_the_precondition_excludes_targets(
    node: ScriptedNode, tool: str, obstacles: dict[str, object], expected: str
) -> None:
    node.add_guest(100, tool=tool, not_allowed_nodes=obstacles)
    if tool == "pct":
        node.set_api("/nodes/pve1/lxc/100/migrate", {"not-allowed-nodes": obstacles})
    line = node.call("plan_guests").stdout
    assert line.startswith(f"{tool} 100 {expected} ")
    assert ("future-obstacle" in line) == expected.startswith("shutdown")


def test_a_missing_precondition_is_no_obstacle(node: ScriptedNode) -> None:
    node.add_guest(100)
    (node.root / "api/nodes/pve1/qemu/100/migrate.json").unlink()
    done = node.call("plan_guests")
    assert (done.stdout.split()[2:4], done.stderr) == (["migrate", "pve2,pve3"], "")


def test_a_guest_that_could_not_move_after_an_update_either_is_shut_down(node: ScriptedNode) -> None:
    node.add_guest(100, config="usb0: host=1-2\n", not_allowed_nodes={"pve2": TOO_OLD, "pve3": TOO_OLD})
    assert node.call("plan_guests").stdout == "qm 100 shutdown - shutdown: it uses the local resource usb0\n"


def test_ha_is_told_the_target_if_a_node_is_too_old(node: ScriptedNode) -> None:
    node.add_guest(100, not_allowed_nodes={"pve2": TOO_OLD})
    node.set_ha("vm: 100\n")
    assert node.call("plan_guests").stdout.split()[2:4] == ["ha-request", "pve3"]


@pytest.mark.parametrize("arguments", [("guests",), ("stop", "--node", "pve1")])
def test_a_guest_is_not_shut_down_because_the_other_nodes_are_too_old(
    node: ScriptedNode, arguments: tuple[str, ...]
) -> None:
    node.set_version("9.3.1")
    node.set_updates("Inst proxmox-kernel-7.0.14-31-pve-signed (7.0.14-31 Proxmox:stable [amd64])")
    node.add_guest(100, not_allowed_nodes={"pve2": TOO_OLD, "pve3": TOO_OLD})
    done = node.call("main", *arguments, answer="yes\n")
    assert done.returncode == 78 and "Update pve2 first" in done.stderr and "9.2.33" in done.stdout
    assert node.list_calls("^qm (shutdown|migrate)") == [] and not (node.root / LOCK).parent.exists()
