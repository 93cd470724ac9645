"""Clusters of every size on every target are applied, verified, applied again and rolled back.

PVEGEN_EVERY=1 (make matrix) tests each size on each target in each shell. Otherwise the seed picks three targets,
each
with one size and one shell, and the test report names them.
"""

from __future__ import annotations

import pytest
from faults import sample
from sandbox import Sandbox
from sandbox.requirements import require_system

from pvegen import targets
from scripts import support
from scripts.matrix_support import EXTRA_INTERFACES, LINK, SHELLS, TARGETS, get_extra_nics
from scripts.nodes import Nodes, describe_nodes
from scripts.rollback_support import (
    FIRST_START,
    assert_same_files,
    read_addresses_and_routes,
    read_managed_units,
    snapshot_managed_files,
)

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]


def list_cases(*sizes: int) -> list[tuple[str, int, str]]:
    """Returns the (target, size, shell) parameters for these sizes: all with EVERY, otherwise three across all
    sizes.
    """
    if sample.EVERY:
        return [(name, size, shell) for name in TARGETS for size in sizes for shell in SHELLS]
    picked = zip(sample.pick(TARGETS, 3, "matrix"), (2, 1, 3), SHELLS, strict=True)
    return [cell for cell in picked if cell[1] in sizes]


def build_description(name: str, size: int) -> str:
    """Returns a description of `size` nodes. Three nodes also get OWN, and a second link if the target supports one."""
    if size < 3:
        return describe_nodes(name, size)
    link = LINK if targets.load_builtin_target(name).corosync["links"] > 1 else ""
    return describe_nodes(name, [EXTRA_INTERFACES.format(number=250 + number) for number in (1, 2, 3)], tables=link)


@pytest.mark.parametrize(("target", "size", "shell"), list_cases(1))
def test_a_standalone_node_is_applied_verified_and_rolled_back(target: str, size: int, shell: str) -> None:
    require_system(target)
    with Sandbox(target, "pve1", held=["pve-cluster", "pveproxy"]) as box:
        box.put(support.PLACE, support.build(support.ONE.format(target=target))["pve1"])
        box.run(FIRST_START).check()
        before, stood, net = snapshot_managed_files(box), read_managed_units(box), read_addresses_and_routes(box)
        support.apply(box, shell=shell).expect(0)
        support.assert_converged(box, shell)
        support.run(box, "rollback", shell=shell).expect(0)
        assert_same_files(before, box)
        assert (read_managed_units(box), read_addresses_and_routes(box)) == (stood, net)


@pytest.mark.parametrize(("target", "size", "shell"), list_cases(2, 3))
def test_a_cluster_is_formed_verified_and_rolled_back(target: str, size: int, shell: str) -> None:
    require_system(target)
    with Nodes(build_description(target, size), more_nics=get_extra_nics(size)) as nodes:
        nodes.switch.set_port_mtu(9000)
        nodes.form(shell)
        nodes.assert_healthy(shell)
        nodes.roll_back(shell)
