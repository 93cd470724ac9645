"""The import of cluster.fw and host.fw."""

from __future__ import annotations

import tomllib
from typing import Any

from helpers.import_facts_support import extend_facts, import_as_toml

from pvegen.probe import import_message

MANAGED = "[OPTIONS];enable: 1;[IPSET management];10.0.0.11;10.0.5.0/24"


def import_firewall(cluster: str, *other_facts: str) -> tuple[dict[str, Any], str]:
    """Returns the imported description as data and as text. ";" separates the lines of cluster.fw."""
    text = import_as_toml(extend_facts(*(f"firewall {line}" for line in cluster.split(";")), *other_facts))
    return tomllib.loads(text), " ".join(text.replace("#", "").split())


def test_options_objects_and_rules_are_imported() -> None:
    data, text = import_firewall(
        f"{MANAGED};[OPTIONS];policy_in: REJECT;[ALIASES];desk 10.0.5.7;[IPSET probes];dc/desk;!10.0.5.9"
        ";[RULES];GROUP pvegen;|GROUP web -i vmbr0;[group web];IN HTTPS(ACCEPT) -source +dc/probes -log nolog"
        ";[group pvegen];IN ACCEPT -source 10.0.6.7 -p tcp -dport 9100",
        *(f"host-firewall {line}" for line in ("[OPTIONS]", "enable: 0", "[RULES]", "GROUP pvegen", "OUT DROP -p 47")),
    )
    assert data["firewall"] == {
        "management": ["10.0.5.0/24"],
        "allow": ["9100/tcp from 10.0.6.7"],
        "policy_in": "REJECT",
        "alias": [{"name": "desk", "cidr": "10.0.5.7"}],
        "ipset": [{"name": "probes", "cidr": ["desk", "!10.0.5.9"]}],
        "group": [{"name": "web", "rule": [{"type": "in", "action": "ACCEPT", "macro": "HTTPS", "source": "+probes"}]}],
        "rule": [{"type": "group", "action": "web", "iface": "vmbr0", "enable": False}],
    }
    assert data["node"][0]["firewall"] == {"enable": False, "rule": [{"type": "out", "action": "DROP", "proto": "47"}]}
    assert "Left unchanged" not in text and import_message("firewall_additions") not in text


def test_a_rule_with_an_invalid_key_is_left_out_as_a_whole() -> None:
    data, text = import_firewall(f"{MANAGED};[RULES];IN ACCEPT -source nobody -p tcp -dport 23;IN ACCEPT -port 25")
    assert not data["firewall"].get("rule") and text.count("Left unchanged: firewall rule") == 2


def test_a_disabled_firewall_without_management_networks_is_described_as_it_is() -> None:
    data, text = import_firewall("[OPTIONS];policy_in: DROP")
    assert data["firewall"] == {"management": ["10.0.0.0/24"], "policy_in": "DROP", "enable": False}
    assert import_message("firewall_additions") in text


def test_the_rules_for_ceph_are_not_imported_as_open_ports() -> None:
    rules = [
        f"{way} 10.0.0.0/24 -p tcp -dport {ports}"
        for way in ("IN ACCEPT -source", "OUT ACCEPT -dest")
        for ports in ("3300", "6789", "6800:7300")
    ]
    ceph = ("ceph public 10.0.0.11/24", "ceph mon pve1", "ceph mgr pve1")
    data, text = import_firewall(f"{MANAGED};[RULES];GROUP pvegen;[group pvegen];{';'.join(rules)}", *ceph)
    assert data["firewall"] == {"management": ["10.0.5.0/24"]} and import_message("firewall_additions") not in text


def test_the_ports_of_an_undescribed_ceph_are_imported_without_their_outgoing_rules() -> None:
    rules = "IN ACCEPT -source 10.0.7.0/24 -p tcp -dport 6789;OUT ACCEPT -dest 10.0.7.0/24 -p tcp -dport 6789"
    data, text = import_firewall(f"{MANAGED};[RULES];GROUP pvegen;[group pvegen];{rules}")
    assert data["firewall"]["allow"] == ["6789/tcp from 10.0.7.0/24"]
    assert "Left unchanged" not in text and import_message("firewall_additions") not in text


def test_the_ports_of_both_own_groups_are_imported() -> None:
    groups = "[group pvegen];IN ACCEPT -p udp -dport 161;[group pvegen-allow];IN ACCEPT -p tcp -dport 9100"
    data, text = import_firewall(f"{MANAGED};[RULES];GROUP pvegen;IN SSH(DROP);GROUP pvegen-allow;{groups}")
    assert data["firewall"]["allow"] == ["161/udp", "9100/tcp"] and "Left unchanged" not in text
    assert len(data["firewall"]["rule"]) == 1 and "group" not in data["firewall"]


def test_a_rule_that_was_added_to_the_own_group_is_described_because_apply_would_remove_it() -> None:
    group = "[group pvegen];IN SSH(ACCEPT) -source 10.0.6.7;IN ACCEPT -p tcp -dport 9100"
    data, text = import_firewall(f"{MANAGED};[RULES];GROUP pvegen;IN Ping(DROP);{group}")
    assert [rule["macro"] for rule in data["firewall"]["rule"]] == ["SSH", "Ping"]
    assert data["firewall"]["allow"] == ["9100/tcp"] and "Left unchanged" not in text


def test_the_alias_local_network_takes_the_place_of_the_subnet() -> None:
    data, _ = import_firewall("[OPTIONS];enable: 1;[ALIASES];Local_Network 10.0.0.11")
    assert data["firewall"]["management"] == ["10.0.0.11"]


def test_an_alias_with_host_bits_is_imported_with_its_rules() -> None:
    data, text = import_firewall(
        f"{MANAGED};[ALIASES];lan 192.168.7.1/24;[RULES];IN SSH(ACCEPT) -source dc/lan;IN DROP"
    )
    assert data["firewall"]["alias"] == [{"name": "lan", "cidr": "192.168.7.0/24"}]
    assert [rule["action"] for rule in data["firewall"]["rule"]] == ["ACCEPT", "DROP"] and "Left unchanged" not in text


def test_a_rule_is_left_out_if_an_earlier_one_that_is_left_out_may_override_it() -> None:
    rules = "IN DROP -p udp;IN ACCEPT -p tcp -dport auth;IN SSH(ACCEPT);OUT DROP;IN DROP"
    data, text = import_firewall(f"{MANAGED};[RULES];{rules}")
    assert [list(rule.values()) for rule in data["firewall"]["rule"]] == [
        ["in", "DROP", "udp"], ["in", "ACCEPT", "SSH"], ["out", "DROP"],
    ]  # fmt: skip
    assert text.count("Left unchanged: firewall rule") == 2


def test_comments_are_imported_unless_a_script_would_respell_them() -> None:
    comments = [
        "- [ALIASES] desk 10.0.5.7 # Büro, 100%41",
        "- [group web] # for #www",
        "- [group web] IN ACCEPT -p tcp -dport 80 -log nolog # HTTP",
        "- [RULES] GROUP web # two  spaces",
        "- [RULES] OUT DROP -p 47 # \x1b[31m",
        "pve1 [RULES] OUT DROP -p 47 # GRE",
    ]
    data, _ = import_firewall(
        f"{MANAGED};[ALIASES];desk 10.0.5.7;[RULES];GROUP web;OUT DROP -p 47;[group web];IN ACCEPT -p tcp -dport 80",
        "host-firewall [RULES]",
        "host-firewall OUT DROP -p 47",
        *(f"firewall-comment {comment}" for comment in comments),
    )
    firewall, [node] = data["firewall"], data["node"]
    [group] = firewall["group"]
    tables = [*firewall["alias"], group, *group["rule"], *firewall["rule"], *node["firewall"]["rule"]]
    assert [table.get("comment") for table in tables] == ["Büro, 100%41", "for #www", "HTTP", None, None, "GRE"]
