"""Concurrent joins through the API are serialized, whichever members they use."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

import pytest
from sandbox import Saved

from scripts.join_api_parallel_support import start_background_join
from scripts.join_api_support import BY_API, apply_up_to_join, join, list_join_calls, read_fingerprint
from scripts.join_support import wait
from scripts.nodes import Nodes, describe_nodes, get_bail_reason

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]

TEXT = describe_nodes("alt-p11", 3, cluster=BY_API)


@pytest.fixture(scope="module")
def saved_nodes() -> Mapping[str, Saved]:
    """Returns pve1 with its cluster, and the other nodes with all steps before the join applied."""
    with Nodes(TEXT) as nodes:
        nodes.apply("pve1").expect(0)
        for name in ("pve2", "pve3"):
            apply_up_to_join(nodes, name)
        return nodes.save()


@pytest.fixture
def nodes(saved_nodes: Mapping[str, Saved]) -> Iterator[Nodes]:
    with Nodes(TEXT, saved=saved_nodes) as three:
        for box in three.node.values():
            box.forget_calls()
        yield three


def assert_joined_and_unlocked(nodes: Nodes) -> None:
    """Asserts that all three nodes are members and that the join lock is gone."""
    nodes.agree()
    wait_until_unlocked(nodes)


def wait_until_unlocked(nodes: Nodes) -> None:
    """Waits until the first node sees that another node has removed the join lock."""
    wait(nodes["pve1"], "! grep -q pvegen-join /etc/pve/user.cfg")


def test_of_two_concurrent_joins_one_succeeds_and_the_other_can_retry(nodes: Nodes) -> None:
    known = read_fingerprint(nodes)
    runs = {name: start_background_join(nodes, name, known) for name in ("pve2", "pve3")}
    for thread, _ in runs.values():
        thread.join()
    done = {name: ended[0] for name, (_, ended) in runs.items()}
    assert 0 in {run.status for run in done.values()}, "\n".join(map(str, done.values()))
    for name, run in done.items():
        if run.status != 0:
            # Refused before pvecm: by the lock, or by the node check that follows it.
            assert run.status in (1, 78) and list_join_calls(nodes[name]) == [], str(run)
            join(nodes, name, "--fingerprint", known).expect(0)
    assert_joined_and_unlocked(nodes)


def test_the_lock_of_a_killed_run_blocks_other_nodes_but_not_its_own(nodes: Nodes) -> None:
    known = read_fingerprint(nodes)
    nodes["pve1"].run("echo group:pvegen-join::pve2: >>/etc/pve/user.cfg").check()
    refused = join(nodes, "pve3", "--fingerprint", known)
    assert refused.status == 1 and "pve2 is joining" in get_bail_reason(refused), str(refused)
    join(nodes, "pve2", "--fingerprint", known).expect(0)
    join(nodes, "pve3", "--fingerprint", known).expect(0)
    assert_joined_and_unlocked(nodes)


def test_the_suggested_command_removes_an_abandoned_join_lock(nodes: Nodes) -> None:
    nodes["pve1"].run("echo group:pvegen-join::pve9: >>/etc/pve/user.cfg").check()
    refused = join(nodes, "pve3")
    assert refused.status == 1 and "pvesh delete /access/groups/pvegen-join" in refused.stdout, str(refused)
    assert "pve9" in nodes["pve1"].read("/etc/pve/user.cfg")
    nodes["pve1"].run("pvesh delete /access/groups/pvegen-join").check()
    join(nodes, "pve3").expect(0)
