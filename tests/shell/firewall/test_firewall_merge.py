"""The merge of described lines into cluster.fw and host.fw, on text."""

from __future__ import annotations

import pytest
from helpers.awk_support import AWKS, FIREWALL_MERGE, run_awk
from helpers.firewall_text_support import merge

from pvegen.pve.firewall import MACROS

OWN = "[group pvegen];IN ACCEPT -p tcp -dport 9100"
WEB, TELNET, OTHER = "IN ACCEPT -p tcp -dport 80", "IN DROP -p tcp -dport 23", "IN ACCEPT -source 10.9.0.1"


@pytest.mark.parametrize("awk", AWKS)
def test_the_result_has_ordered_sections_keeps_the_rest_and_is_stable(awk: str) -> None:
    wanted = f"{OWN};[RULES];{WEB} # B%C3%BCro 100%25;[ALIASES];desk 10.0.0.1;[OPTIONS];policy_in: DROP"
    present = f"# notes;[RULES];{OTHER} # mine;nonsense;[OPTIONS];ebtables: 0;policy_in: ACCEPT"
    found = merge(wanted, present, host="[RULES];IN DROP", awk=awk)
    assert found["cluster"] == [
        "# notes", "[OPTIONS]", "ebtables: 0", "policy_in: DROP", "[ALIASES]", "desk 10.0.0.1",
        "[RULES]", "GROUP pvegen", f"{WEB} # Büro 100%", f"{OTHER} # mine", "nonsense", *OWN.split(";"),
    ]  # fmt: skip
    assert found["node/pve1"] == ["[RULES]", "GROUP pvegen", "IN DROP"]
    assert "change" not in merge(wanted, ";".join(found["cluster"]), host=";".join(found["node/pve1"]), awk=awk)


def test_other_spellings_are_no_change() -> None:
    wanted = "[IPSET management];10.0.5.0/24;[RULES];IN SSH(ACCEPT) -source +dc/desks -dest fd00::1"
    present = "[ALIASES];Office 10.0.5.7/24;[ipset Management];dc/office"
    present += ";[rules];in  ssh(ACCEPT) --dest FD00:0::1/128 -source +desks -log nolog # secret"
    assert "change" not in merge(wanted, present)


def test_rules_are_reordered_and_enabled_without_showing_present_comments() -> None:
    found = merge(f"[RULES];{TELNET};{WEB}", f"[RULES];|{WEB} # secret;{OTHER};{TELNET}")
    assert found["cluster"] == ["[RULES]", TELNET, f"{WEB} # secret", OTHER]
    assert "risky" in found and "secret" not in str(found["change"])


def test_the_own_group_returns_to_the_top_and_an_undescribed_rule_keeps_its_place() -> None:
    found = merge(f"{OWN};[RULES];{TELNET}", f"[RULES];{OTHER};GROUP pvegen;{TELNET};{OWN}")
    assert found["cluster"][:4] == ["[RULES]", "GROUP pvegen", OTHER, TELNET]
    assert "risky" not in found and found["overrides"] == ["firewall/rule/IN_ACCEPT_-source_10.9.0.1"]


@pytest.mark.parametrize(
    ("present", "host", "kinds"),
    [
        (f"{TELNET};{OTHER}", "", set()),
        (f"|{OTHER};OUT ACCEPT;{TELNET}", "", set()),
        (f"{WEB};{TELNET}", "", {"precedes"}),
        (f"GROUP theirs;{TELNET};[group theirs];{WEB};{OTHER}", "", {"overrides"}),
        (f"GROUP theirs;{TELNET};[group theirs];{WEB};|{OTHER}", "", {"precedes"}),
        (TELNET, f"[RULES];{OTHER}", {"overrides"}),
    ],
)
def test_an_undescribed_rule_is_named_if_it_comes_first(present: str, host: str, kinds: set[str]) -> None:
    assert merge(f"[RULES];{TELNET}", f"[RULES];{present}", host=host).keys() & {"precedes", "overrides"} == kinds


OBJECTS = "[ALIASES];office 10.1.0.0/24;[IPSET probes];10.2.0.0/24;!10.2.0.9;[IPSET management];10.0.5.0/24"


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("added", "described", "overrides"),
    [
        (WEB, "IN Ping(ACCEPT) -source +probes", False),
        (WEB, "IN SSH(DROP);IN DROP -p udp;IN REJECT -p 6 -dport 1:79,telnet,81:90;OUT DROP", False),
        ("IN Web(ACCEPT)", "IN Mail(DROP);IN Ping(DROP)", False),
        ("IN Web(ACCEPT)", "IN DROP -p tcp -dport https", True),
        ("IN DNS(ACCEPT)", "IN DROP -p udp -dport 1:1023", True),
        (WEB, "IN DROP", True),
        (WEB, "IN Web(ACCEPT);IN DROP", False),
        (WEB, "IN Web(ACCEPT) -source office;IN DROP", True),
        ("IN ACCEPT -p icmp", "IN Ping(ACCEPT);IN DROP", True),
        ("IN ACCEPT -source office", "IN DROP -source +probes;IN DROP -source 10.1.1.0-10.1.1.9", False),
        ("IN ACCEPT -source 10.2.0.9", "IN DROP -source +probes", False),
        ("IN ACCEPT -source +probes", "IN DROP -source 10.2.0.8", True),
        ("IN ACCEPT -source 10.1.0.250-10.1.1.5", "IN DROP -source office", True),
        ("IN ACCEPT -source +sdn/net-all", "IN DROP -source office", True),
        ("IN SSH(DROP) -source 192.0.2.1", "IN SSH(ACCEPT) -source +management", False),
        ("IN SSH(DROP) -source 10.0.0.77", "IN SSH(ACCEPT) -source +management", True),
        ("IN DROP -p tcp -dport 9000:9200", "IN SSH(ACCEPT)", True),
    ],
)
def test_a_rule_from_the_web_interface_counts_only_if_it_can_change_a_described_verdict(
    added: str, described: str, overrides: bool, awk: str
) -> None:
    """The web interface adds a rule at the top, even before the group pvegen."""
    objects = f"{OBJECTS};{OWN};[group ours];{described};[RULES]"
    for present, host in ((f"{added};GROUP pvegen;GROUP ours", ""), ("GROUP pvegen;GROUP ours", f"[RULES];{added}")):
        found = merge(f"{objects};GROUP ours", f"{objects};{present}", host=host, awk=awk)
        assert bool(found.keys() & {"change", "overrides"}) == overrides, found


def test_each_macro_has_its_services() -> None:
    names = run_awk(FIREWALL_MERGE, "BEGIN { for (Name in Macro) print Name }").split()
    assert sorted(names) == sorted(name.lower() for name in MACROS)


def test_rules_for_different_interfaces_do_not_overlap() -> None:
    rules = f"[group ours];{TELNET};[RULES];{{}}GROUP ours -i vmbr0"
    assert "overrides" not in merge(rules.format(""), rules.format("IN ACCEPT -i wg0;"))
    assert "overrides" in merge(rules.format(""), rules.format("IN ACCEPT -i vmbr0;"))


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("described", "present", "stays"),
    [
        ([WEB, TELNET], [WEB, "GROUP pvegen", TELNET], True),
        ([WEB, TELNET], [WEB, TELNET, "GROUP pvegen", OTHER], True),
        ([TELNET, WEB], [WEB, "GROUP pvegen", TELNET], False),
        (["IN DROP -source 10.9.0.1"], ["IN DROP -source 10.9.0.1", "GROUP pvegen"], False),
        (["IN DROP"], ["|IN DROP", "GROUP pvegen"], False),
    ],
    ids=["one", "two", "other order", "blocking", "enabled now"],
)
def test_a_pulled_rule_stays_at_the_top_unless_it_can_block_the_own_group(
    described: list[str], present: list[str], stays: bool, awk: str
) -> None:
    found = merge(";".join([OWN, "[RULES]", *described]), ";".join(["[RULES]", *present, OWN]), awk=awk)
    assert found["cluster"] == ["[RULES]", *(present if stays else ["GROUP pvegen", *described]), *OWN.split(";")]
    assert ("change" not in found) == stays


def test_a_new_blocking_rule_is_put_before_a_rule_that_was_harmless_at_the_top() -> None:
    found = merge(f"{OWN};[RULES];IN DROP", f"[RULES];{WEB};GROUP pvegen;{OWN}")
    assert found["cluster"][:4] == ["[RULES]", "GROUP pvegen", "IN DROP", WEB] and "shadowed" in found


@pytest.mark.parametrize(
    ("wanted", "present", "is_risky"),
    [
        (f"[RULES];{WEB};[IPSET management];10.0.5.0/24;[OPTIONS];log_ratelimit: enable=0", "", False),
        (f"{OWN};@complete", f"[group pvegen];{WEB}", False),
        (f"{OWN};@complete", "[group pvegen];IN ACCEPT -p tcp -dport 20:30", True),
        (OWN, "[group pvegen];IN DROP", True),
        (f"[RULES];{TELNET}", "", True),
        (f"[RULES];|{WEB}", f"[RULES];{WEB}", True),
        ("[OPTIONS];enable: 1", "", True),
        ("[ALIASES];desk 10.0.0.2", "[ALIASES];desk 10.0.0.1", True),
        ("[IPSET banned];10.0.0.2", "[IPSET banned]", True),
        ("[IPSET desks];@complete", "[IPSET desks];10.0.0.2", True),
    ],
)
def test_only_changes_that_are_known_to_be_safe_skip_the_trial(wanted: str, present: str, is_risky: bool) -> None:
    found = merge(wanted, present)
    assert found["change"] and ("risky" in found) == is_risky


def test_exclusive_removes_only_on_request_and_keeps_what_is_excepted_or_used() -> None:
    wanted = "[IPSET management];10.0.5.0/24;@exclusive;@except firewall/rule/*+kept"
    present = "[ALIASES];inner 10.1.0.1;old 10.2.0.1;[IPSET management];10.0.5.0/24;10.9.0.0/24;[IPSET kept];dc/inner"
    present += ";[RULES];IN DROP -source +dc/kept;GROUP gone;[group gone];IN DROP -source old;[group guests]"
    listed = merge(wanted, present, host="[RULES];IN DROP", guest="GROUP guests")
    assert "change" not in listed
    assert listed["used"] == ["firewall/group/guests", "firewall/ipset/kept", "firewall/alias/inner"]
    assert listed["undescribed"] == [
        "firewall/rule/GROUP_gone", "firewall/node/pve1/IN_DROP", "firewall/group/gone",
        "firewall/ipset/management/10.9.0.0/24", "firewall/alias/old",
    ]  # fmt: skip
    assert merge(wanted, present, guest="GROUP guests", removing="1")["cluster"] == [
        "[ALIASES]", "inner 10.1.0.1", "[IPSET management]", "10.0.5.0/24", "[IPSET kept]", "dc/inner",
        "[RULES]", "IN DROP -source +dc/kept", "[group guests]",
    ]  # fmt: skip


def test_the_files_of_released_scripts_are_only_added_to() -> None:
    released = "[IPSET management];10.0.5.0/24;[group pvegen];IN ACCEPT -p udp -dport 161;IN ACCEPT -p tcp -dport 9100"
    wanted = f"{OWN};IN ACCEPT -p udp -dport 161;OUT ACCEPT -dest +dc/pvegen;@complete;[IPSET pvegen];10.0.0.1"
    found = merge(f"{wanted};[IPSET management];10.0.5.0/24", f"[OPTIONS];enable: 1;[RULES];GROUP pvegen;{released}")
    assert "risky" not in found and all(line.startswith("cluster +") for line in found["change"])


@pytest.mark.parametrize(
    ("wanted", "present", "names"),
    [
        ("[RULES];IN DROP", "IN Ceph(ACCEPT);OUT ACCEPT;|IN ACCEPT;IN REJECT", ["firewall/rule/IN_Ceph(ACCEPT)"]),
        ("@file node/pve1;[RULES];IN DROP", f"GROUP theirs;[group theirs];{WEB}", ["firewall/rule/GROUP_theirs"]),
        (f"[RULES];GROUP ours;[group ours];{TELNET};IN SSH(ACCEPT)", WEB, []),
        (f"[RULES];{TELNET};|IN DROP;{OTHER}", WEB, []),
        ("[RULES];IN DROP", f"IN DROP;{WEB}", []),
        (f"[RULES];{OTHER};{TELNET};IN DROP", f"{OTHER};{WEB};{TELNET}", []),
    ],
)
def test_an_undescribed_rule_is_named_if_a_new_rule_may_block_what_it_accepts(
    wanted: str, present: str, names: list[str]
) -> None:
    assert merge(wanted, f"[RULES];{present}").get("shadowed", []) == names


def test_an_exception_ignores_the_case_of_a_name_as_proxmox_ve_does() -> None:
    found = merge("@exclusive;@except firewall/alias/Office", "[ALIASES];Office 10.1.0.1", removing="1")
    assert "change" not in found


def test_an_exclusive_ip_set_without_described_members_keeps_its_members_and_their_aliases() -> None:
    present = "[ALIASES];pest 192.0.2.9;[IPSET banned];192.0.2.1;dc/pest"
    found = merge("[IPSET banned];@exclusive", present, removing="1")
    assert "change" not in found and "undescribed" not in found
    assert found["used"] == ["firewall/alias/pest"]
    assert merge("[IPSET banned];@complete;@exclusive", present, removing="1")["cluster"] == ["[IPSET banned]"]


def test_an_open_port_is_exclusive_even_if_the_own_group_has_no_described_rule() -> None:
    assert "change" not in merge("", OWN)
    found = merge("@exclusive", OWN, removing="1")
    assert found["undescribed"] == ["firewall/group/pvegen/IN_ACCEPT_-p_tcp_-dport_9100"]
    assert found["cluster"] == ["[group pvegen]"]


def test_a_difference_shows_the_position_of_a_rule() -> None:
    found = merge(f"{OWN};[RULES];{TELNET};{WEB}", f"[RULES];GROUP pvegen;# note;{WEB};{OTHER};{TELNET};{OWN}")
    assert found["change"] == [f"cluster -[rules] {TELNET} (position 3)", f"cluster +[rules] {TELNET} (position 1)"]


def test_exclusive_keeps_the_alias_and_the_ip_set_that_proxmox_ve_uses_by_itself() -> None:
    present = "[ALIASES];Local_Network 10.0.0.11;pest 192.0.2.9;[IPSET blacklist];pest"
    found = merge("@exclusive", present, removing="1")
    assert "change" not in found
    assert found["used"] == ["firewall/ipset/blacklist", "firewall/alias/local_network", "firewall/alias/pest"]


def test_host_bits_are_no_change_and_do_not_repeat_the_local_network() -> None:
    objects = "[ALIASES];local_network {0};[IPSET probes];{0};[RULES];IN DROP -source {0}"
    found = merge(objects.format("10.0.0.0/24") + ";[IPSET management];10.0.0.0/24", objects.format("10.0.0.11/24"))
    assert all("[ipset management]" in line for line in found["change"]) and "10.0.0.0/24" not in found["cluster"]
