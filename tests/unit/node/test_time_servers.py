"""Which nodes serve the time, to which addresses, and the firewall rules for that."""

from __future__ import annotations

import pytest
from helpers.account_support import format_table
from helpers.diff_support import compare_views

from pvegen.compose.node import plan_health_step, plan_time_sync
from pvegen.describe.derivation.time_servers import list_configured_servers
from pvegen.describe.derivation.views import View
from pvegen.describe.load import load_description_text
from pvegen.tables.firewall.plan import list_cluster_traffic_lines
from pvegen.targets import load_builtin_target

ALLOW = ["allow 10.0.0.11", "allow 10.0.0.12"]
LOCAL = ["local stratum 10 orphan", "rtcfile /var/lib/chrony/rtc", "rtcautotrim 1", "rtconutc"]
RULES = ["IN ACCEPT -source +pvegen -p udp -dport 123", "OUT ACCEPT -dest +pvegen -p udp -dport 123"]


def load(*servers: str, tables: str = "", numbers: tuple[int, ...] = (1, 2)) -> View:
    text = "format = 3\n" + format_table("[cluster]", name="site", target="pve-9", domain="example.org")
    text += format_table("[time]", servers=list(servers)) if servers else ""
    for number in numbers:
        text += format_table("[[node]]", name=f"pve{number}", address=f"10.0.0.1{number}/24")
        text += format_table("[[node.interface]]", name="eth1", address=f"10.1.0.1{number}/24")
    loaded = load_description_text("cluster.toml", text + tables)
    assert loaded.view is not None, loaded.diagnostics
    return loaded.view


def list_directives(view: View) -> list[list[str]]:
    steps = [plan_time_sync(view, load_builtin_target("pve-9"), node) for node in view.nodes]
    return [step.values["serving_text"].replace("serve ", "").splitlines() for step in steps]


def list_ntp_rules(view: View) -> list[str]:
    return [line for line in list_cluster_traffic_lines(view) if line.endswith(" 123")]


@pytest.mark.parametrize("server", ["pve1", "PVE1.example.org", "10.0.0.11"])
def test_only_the_named_node_serves(server: str) -> None:
    view = load(server)
    assert list_directives(view) == [[*ALLOW, *LOCAL], []]
    assert list_ntp_rules(view) == RULES
    assert list_configured_servers(view) == ["10.0.0.11"]


def test_the_order_of_the_nodes_does_not_change_the_directives() -> None:
    assert list_directives(load("pve1", numbers=(2, 1))) == [[], [*ALLOW, *LOCAL]]


def test_no_own_clock_is_served_beside_an_external_server() -> None:
    assert list_directives(load("10.0.0.1", "pve2")) == [[], ALLOW]


@pytest.mark.parametrize(
    ("node", "content", "directives", "role"),
    [
        ("pve1", "  Server 10.0.0.1 iburst", [], "relay"),
        ("pve1", "pool ntp.example.org", [], "relay"),
        ("pve1", "refclock PHC /dev/ptp0", [], "relay"),
        ("pve1", "#server 10.0.0.1\nserver 10.0.0.2 noselect\npeer pve2\nserver", LOCAL, "server"),
        ("pve2", "server 10.0.0.1", LOCAL, "server"),
        ("pve1", "rtcsync", LOCAL[:1], "server"),
    ],
)
def test_the_described_chrony_files_of_a_serving_node_count(
    node: str, content: str, directives: list[str], role: str
) -> None:
    file = format_table("[[file]]", path="/etc/chrony/conf.d/site.conf", content=f"{content}\n", nodes=[node])
    view = load("pve1", tables=file)
    assert list_directives(view) == [ALLOW + directives, []]
    assert plan_health_step(view, load_builtin_target("pve-9"), view.nodes[0]).values["time_role"] == role


def test_an_address_in_another_network_is_served_in_that_network() -> None:
    view = load("10.1.0.11")
    assert list_directives(view) == [["allow 10.1.0.11", "allow 10.1.0.12", *LOCAL], []]
    assert "IN ACCEPT -source 10.1.0.12 -p udp -dport 123" in list_ntp_rules(view)


def test_no_node_serves_without_its_name() -> None:
    server = "pve1.other.example"
    view = load(server)
    assert list_directives(view) == [[], []]
    assert list_ntp_rules(view) == []
    assert list_configured_servers(view) == [server]


@pytest.mark.not_quick
def test_diff_reports_that_deleting_all_servers_changes_the_serving_node() -> None:
    assert compare_views(load("pve2"), load()).run == ["pve2"]
