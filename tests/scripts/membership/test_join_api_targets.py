"""On each target that supports the API join, three nodes are joined, verified and applied again, with a rollback
first.

PVEGEN_EVERY=1 (make matrix) tests each target in each shell. Otherwise only the newest target runs, in dash.
"""

from __future__ import annotations

from pathlib import Path

import pytest
from faults import sample
from sandbox.requirements import require_system

from pvegen import targets
from pvegen.describe.load import load_description
from scripts import support
from scripts.join_api_support import BY_API, apply_up_to_join, join, list_join_calls, read_fingerprint
from scripts.matrix_support import EXTRA_INTERFACES, LINK, SHELLS, TARGETS, get_extra_nics
from scripts.nodes import (
    Nodes,
    describe_nodes,
    get_node_address,
    list_leftover_files,
    read_root_login_settings,
)
from scripts.rollback_support import assert_same_files, read_managed_units, snapshot_managed_files
from scripts.support import assert_converged

pytestmark = pytest.mark.sandbox

API_TARGETS = [name for name in TARGETS if targets.load_builtin_target(name).pvecm["api"]]
PVE_CLUSTER_VERSIONS = {"alt-p9": "6.2-1", "alt-p10": "7.3-3", "alt-p11": "8.1.2"}
PVE_CLUSTER_VERSIONS |= {"pve-6": "6.4-1", "pve-7": "7.3-3", "pve-8": "8.1.2", "pve-9": "9.1.1"}
"""The pve-cluster version of each target's system, from tests/sandbox/systems. It determines which pvecm is tested.

All use `pvecm add MEMBER --fingerprint FP --link0 ADDRESS`: 6.0 removed `--ring0_addr`, and 5.0-21 added the API.
The internals differ. Before 6.1-5 there are only two links, and the checks run before the worker starts
(test_a_join_with_two_links_succeeds_on_pve_cluster_6_1_4). 7.3-3 refuses to run below /etc/pve. 8.0 merges SSH keys
instead of known hosts. Each asks for the password first, and about the certificate only if no fingerprint is given.
"""


def list_cases() -> list[tuple[str, str]]:
    """Returns the (target, shell) parameters."""
    return [(name, shell) for name in API_TARGETS for shell in SHELLS] if sample.EVERY else [(API_TARGETS[-1], "dash")]


def test_every_major_version_since_pve_6_supports_the_api_join() -> None:
    assert sorted(API_TARGETS) == sorted(PVE_CLUSTER_VERSIONS)


@pytest.mark.parametrize("target", [name for name in TARGETS if name not in API_TARGETS])
def test_the_api_join_is_a_description_error_on_older_targets(target: str, tmp_path: Path) -> None:
    """These targets are alt-p8, and alt-p8-pve5, which covers 5.0 and 5.1."""
    path = tmp_path / "cluster.toml"
    path.write_text(describe_nodes(target, 3, cluster=BY_API))
    assert [(found.code, found.path) for found in load_description(str(path)).diagnostics] == [
        ("PVE510", ("cluster", "join"))
    ]


@pytest.mark.parametrize(("target", "shell"), list_cases())
@pytest.mark.weekly
def test_three_nodes_join_through_the_api_and_pass_verify(target: str, shell: str) -> None:
    require_system(target)
    own = [EXTRA_INTERFACES.format(number=250 + number) for number in (1, 2, 3)]
    with Nodes(
        describe_nodes(target, own, tables=LINK, cluster=BY_API),
        more_nics=get_extra_nics(3),
        held=["pve-cluster", "pveproxy"],
    ) as nodes:
        nodes.switch.set_port_mtu(9000)
        assert nodes["pve2"].system.settings["pve-cluster"] == PVE_CLUSTER_VERSIONS[target]
        second = nodes["pve2"]
        second.put(support.PLACE, nodes.scripts["pve2"])  # where units() looks for their names
        stood = snapshot_managed_files(second), read_managed_units(second)
        nodes.apply("pve1", shell=shell).expect(0)
        policy = read_root_login_settings(nodes["pve1"])[0]
        apply_up_to_join(nodes, "pve2", shell=shell)
        nodes.call("pve2", "rollback", shell=shell).expect(0)
        # ifupdown2 keeps the address of a NIC that was removed from its file until the next boot.
        assert_same_files(stood[0], second)
        assert read_managed_units(second) == stood[1]
        for name in ("pve2", "pve3"):
            join(nodes, name, shell=shell).expect(0)
            words = ["10.0.0.251", "--fingerprint", read_fingerprint(nodes), "--link0", get_node_address(int(name[3:]))]
            assert [call[2:] for call in list_join_calls(nodes[name])] == [
                [*words, "--link1", f"10.1.0.{250 + int(name[3:])}"]
            ]
        nodes.agree()
        for name, box in nodes.node.items():
            assert list_leftover_files(box) == [], name
            assert read_root_login_settings(box)[0] == policy, name
            assert_converged(box, shell, f"/root/{name}.sh")
        assert "pvecm delnode" in nodes.call("pve3", "rollback", shell=shell).expect(0).stdout
        nodes.agree()


@pytest.mark.weekly
def test_a_join_with_two_links_succeeds_on_pve_cluster_6_1_4() -> None:
    """PVE 6.0 and 6.1 have this version."""
    text = describe_nodes(
        "alt-p9",
        [EXTRA_INTERFACES.format(number=251), EXTRA_INTERFACES.format(number=252)],
        tables=LINK,
        cluster=BY_API,
    )
    with Nodes(text, more_nics=get_extra_nics(3), settings={"pve-cluster": "6.1-4"}) as nodes:
        nodes.switch.set_port_mtu(9000)
        nodes.apply("pve1").expect(0)
        join(nodes, "pve2").expect(0)
        nodes.agree()
        nodes.verify("pve2").expect(0)
