"""Joins across a filter that drops corosync's packets. tests/shell/membership/test_join_guards.py has the decisions."""

from __future__ import annotations

import pytest
from helpers.messages import has_failure, has_script_message

from scripts import join_api_support
from scripts.join_support import (
    assert_joined,
    authorize_joiner,
    drop_arriving_udp,
    force_join_and_follow_advice,
    list_join_calls,
    restore_pair,
)
from scripts.nodes import Nodes, describe_plain_nodes

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]


def test_a_forced_join_reports_the_lost_quorum_and_its_advice_repairs_both_nodes() -> None:
    with restore_pair("alt-p11", limits={"quorum": 120, "join": 600}) as nodes:
        with drop_arriving_udp(nodes["pve1"], "10.0.0.252"):
            force_join_and_follow_advice(nodes)
        nodes.apply("pve2").expect(0)
        assert_joined(nodes)


def test_a_third_node_needs_a_link_to_each_member() -> None:
    """The members' corosync holds the port by then."""
    with Nodes(describe_plain_nodes("pve-9", 3)) as nodes:
        nodes.apply("pve1").expect(0)
        for name in ("pve2", "pve3"):
            authorize_joiner(nodes, name)
        nodes.apply("pve2").expect(0)
        with drop_arriving_udp(nodes["pve2"], "10.0.0.253"):
            refused = nodes.apply("pve3").expect(78)
        assert has_script_message(refused.stdout, "join.link", member="pve2", theirs="10.0.0.252")
        assert not has_script_message(refused.stdout, "join.link", member="pve1", theirs="10.0.0.251")
        assert not has_script_message(nodes.apply("pve3").expect(0).stdout, "join.links_untested")


def test_a_join_through_the_api_waits_until_ha_is_paused() -> None:
    with join_api_support.start_pair() as nodes:
        member = nodes["pve1"]
        member.run("mkdir -p /etc/pve/ha && echo 'vm: 100' >/etc/pve/ha/resources.cfg").check()
        member.run("cat >/etc/pve/ha/manager_status", stdin='{"node_status":{"pve1":"online"}}').check()
        assert has_failure(join_api_support.join(nodes, "pve2").expect(78).stdout, "join.untested_with_ha")
        assert list_join_calls(nodes["pve2"]) == []
        member.run("cat >/etc/pve/local/lrm_status", stdin='{"mode":"restart","state":"active"}').check()
        assert has_script_message(join_api_support.join(nodes, "pve2").expect(0).stdout, "join.untested_api")
