"""all_nodes.sh refuses the bundle of another site with the same names, but not a change of this site's addresses."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.all_nodes_support import run_all_nodes

from pvegen.runbook.change.addresses import AddressChange
from pvegen.runbook.change.parts import build_address_part
from pvegen.runbook.change.steps import build_change_steps, render_change_script

SITE = """
id() { echo 0; }
has_terminal() { :; }
need_intact_scripts() { :; }
withdraw_earlier_results() { [ -n "$is_other_site" ] || echo withdrawn; }
is_bundled() { [ -e "$1" ]; }
ip() { [ "$5" != 10.0.0.2 ] || echo vmbr0; }
read_members() { printf '%s\\n' 'cluster office 1' 'node pve1 1 1 10.0.0.1' 'node pve2 2 1 10.0.0.2'; }
list_member_nodes() { printf '%s\\n' pve1 pve2; }
get_member_address() { echo 10.0.0.2; }
begin_run() { finish accepted; }
"""
OTHER_ADDRESSES = "pve1=10.9.0.1 pve2=10.9.0.2"
SINGLE_NODE = "is_cluster='' first_node=pve2; read_members() { :; }; list_member_nodes() { :; }"


def is_accepted(folder: Path, addresses: str, arguments: str, setup: str = "") -> bool:
    done = run_all_nodes(folder, f"{SITE}{setup}\ndescribed_addresses='{addresses}'; main {arguments}")
    assert "withdrawn" not in done.stderr and (done.returncode == 0 or "another site" in done.stderr), done
    return done.stdout.endswith("accepted\n")


@pytest.mark.parametrize(
    ("addresses", "expected"),
    [
        (OTHER_ADDRESSES, False),
        ("pve1=10.0.0.2 pve2=10.0.0.1 pve3=", False),
        ("pve1=10.0.0.1 pve2=10.9.0.2", True),
        ("pve1=10.9.0.1 pve2=10.0.0.2", True),
        ("pve1= pve2=10.9.0.2", True),
    ],
)
def test_a_cluster_needs_one_member_at_its_described_address(tmp_path: Path, addresses: str, expected: bool) -> None:
    for arguments in ("apply", "update", "apply --only access"):
        assert is_accepted(tmp_path, addresses, arguments) == expected


@pytest.mark.parametrize(("old_address", "expected"), [("10.0.0.2", True), ("10.0.0.22", False)])
def test_a_runbook_can_change_all_addresses_of_its_own_site(tmp_path: Path, old_address: str, expected: bool) -> None:
    parts = [build_address_part({"pve2": AddressChange("pve2", old_address, "10.9.0.2", True)})]
    [steps] = build_change_steps(parts, {"pve2": "bridge"})
    (tmp_path / "change.sh").write_text(render_change_script("office", parts, steps))
    assert is_accepted(tmp_path, OTHER_ADDRESSES, "apply") == expected
    for arguments in ("update", "apply --only access"):
        assert not is_accepted(tmp_path, OTHER_ADDRESSES, arguments)


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ("apply", True),
        ("apply --only bridge", True),
        ("apply --only access", False),
        ("update", False),
        ("verify", False),
    ],
)
def test_a_single_node_at_another_address_can_only_change_it(tmp_path: Path, arguments: str, expected: bool) -> None:
    assert is_accepted(tmp_path, "pve2=10.9.0.2", arguments, SINGLE_NODE) == expected
    assert is_accepted(tmp_path, "pve2=10.0.0.2", arguments, SINGLE_NODE)
