"""Tests rollback to a different original network. If that fails, the current network and its host entries stay."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from scripts import support

pytestmark = pytest.mark.sandbox

PLANNED = support.replace_each(
    support.ONE, ("{target}", "pve-9"), ("10.0.0.251/24", "10.9.0.11/24"), ("10.0.0.1", "10.9.0.1")
)


@pytest.fixture
def moved_node() -> Iterator[Sandbox]:
    """Yields a node that apply has moved from the installer's network to the described one."""
    with Sandbox(
        "pve-9", "pve1", nics={"eth0": ["10.0.0.251/24"]}, gateway="10.0.0.1", held=["pve-cluster", "pveproxy"]
    ) as box:
        box.switch.ip("address add 10.9.0.1/24 dev sw0")
        box.run(
            "mkdir /run/watchdog-mux.active; printf '10.0.0.251 pve1.example.org pve1\\n10.3.3.3 printer\\n10.3.3.4 fax' >/etc/hosts"
        ).check()
        box.put(support.PLACE, support.build(PLANNED)["pve1"])
        done = support.apply(box).expect(0)
        assert "The new network therefore has only 30 s to pass its test" in done.stdout
        box.run("rmdir /run/watchdog-mux.active; echo '10.9.9.9 nas' >>/etc/hosts").check()
        yield box


@pytest.mark.weekly
def test_rollback_tests_the_original_network_with_the_original_gateway(moved_node: Sandbox) -> None:
    support.run(moved_node, "rollback").expect(0)
    assert "10.0.0.251/24" in moved_node.run("ip -o -4 address show").stdout
    # The original file had no final newline, and a line has been appended since.
    assert (
        moved_node.read("/etc/hosts")
        == "10.0.0.251 pve1.example.org pve1\n10.3.3.3 printer\n10.3.3.4 fax\n10.9.9.9 nas\n"
    )
    assert "Nothing to restore" in support.run(moved_node, "rollback").expect(0).stdout


def test_the_current_network_and_host_entries_stay_if_the_original_network_fails(moved_node: Sandbox) -> None:
    moved_node.switch.ip("address del 10.0.0.1/24 dev sw0")
    zone = moved_node.run("readlink /etc/localtime").stdout
    done = support.run(moved_node, "rollback", "--confirm-within", "5").expect(1)
    assert done.failures == ["the original network did not pass its test within 5 s, so the current one is kept"]
    assert "10.9.0.11/24" in moved_node.run("ip -o -4 address show dev vmbr0").stdout
    assert "10.9.0.11 pve1.example.org pve1" in moved_node.read("/etc/hosts")
    assert moved_node.run("readlink /etc/localtime").stdout != zone, "all else is as it was first"
