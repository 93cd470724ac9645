"""all_nodes.sh makes the network change of another node, and shows its result although the login is lost."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from helpers.messages import has_script_message
from sandbox.waiting import wait_until

from scripts.medium import ALL_NODES, Medium
from scripts.nodes import ANSWERS, Nodes, describe_nodes, read_members

pytestmark = pytest.mark.sandbox

APPLY = f"{ALL_NODES} apply"
RESULTS = "/run/pvegen/all-nodes"
# The main bridge of pve2 moves from eth0 to eth1.
TEXT = describe_nodes("pve-9", ["", 'nic = "eth1"'])


@pytest.fixture
def nodes() -> Iterator[Nodes]:
    """Returns two fresh nodes. The NIC eth1 of pve2 has a carrier, but reaches nobody."""
    with Nodes(TEXT, system="pve-9:iso-lvm", more_nics={"eth1": []}) as fresh:
        fresh["pve2"].run("ip link set eth1 up").check()
        fresh.switch.forward("pve2", "eth1", enabled=False)
        yield fresh


@pytest.fixture
def medium(nodes: Nodes, tmp_path: Path) -> Medium:
    medium = Medium(nodes["pve1"], tmp_path)
    medium.carry(TEXT)
    return medium


def apply_with_lost_login(nodes: Nodes, medium: Medium, status: int, end_outage: Callable[[], object]) -> str:
    """Ends the login to pve2 as soon as its new network fails the test. ssh itself would take a minute to notice."""
    with ThreadPoolExecutor() as pool:
        run = pool.submit(medium.run, status, APPLY, ANSWERS)

        def wait_for(node_name: str, test: str) -> None:
            wait_until(lambda: run.done() or nodes[node_name].run(test).status == 0, test, 600)
            assert not run.done(), run.result()

        wait_for("pve2", "grep -q -e response /etc/pvegen-switch/missing")
        nodes["pve1"].run(f"ssh -S {RESULTS}/pve2.socket -O exit pve2").check()
        wait_for("pve1", f"grep -q -e 'connect to host' {RESULTS}/error")
        end_outage()
        return run.result()


def assert_reverted(nodes: Nodes, output: str) -> None:
    assert has_script_message(output, "switch.reverted") and "a response from 10.0.0." in output
    assert "(on pve2) sh /root/pve2.sh apply --confirm-within" in output
    assert nodes["pve2"].exists("/sys/class/net/vmbr0/lower_eth0")


def assert_not_joined(nodes: Nodes, output: str) -> None:
    assert_reverted(nodes, output)
    assert output.count("'s password:") == 2 and output.count("key fingerprint is") == 1
    assert list(read_members(nodes["pve1"])) == ["pve1"]
    assert " joins" not in nodes["pve1"].read("/root/.ssh/authorized_keys")


def test_a_dead_network_is_reverted_with_its_reason_and_a_repaired_one_joins(nodes: Nodes, medium: Medium) -> None:
    # systemd reverts in the same way at the unit's time limit.
    output = apply_with_lost_login(nodes, medium, 1, lambda: nodes["pve2"].run("systemctl stop pvegen-switch").check())
    assert_not_joined(nodes, output)

    # The join follows the lost login, so it needs the temporary key to have lasted.
    output = apply_with_lost_login(nodes, medium, 0, lambda: nodes.switch.forward("pve2", "eth1", enabled=True))
    assert output.endswith("As described, and no fault was found: pve1, pve2.")
    assert nodes["pve2"].exists("/sys/class/net/vmbr0/lower_eth1")


@pytest.mark.weekly
def test_the_reason_appears_after_the_real_timeouts_of_ssh_and_of_the_revert(nodes: Nodes, medium: Medium) -> None:
    assert_not_joined(nodes, medium.run(1, APPLY, ANSWERS))


@pytest.mark.weekly
def test_a_member_returns_from_a_dead_network_without_a_password(nodes: Nodes, medium: Medium) -> None:
    medium.carry(describe_nodes("pve-9", 2))
    medium.run(0, APPLY, ANSWERS)
    medium.carry(TEXT)
    output = medium.run(1, APPLY)
    assert "The login to pve2 was lost" in output and "password" not in output
    assert_reverted(nodes, output)
    nodes.agree()

    nodes.switch.forward("pve2", "eth1", enabled=True)
    assert medium.run(0, APPLY).endswith("As described, and no fault was found: pve1, pve2.")
