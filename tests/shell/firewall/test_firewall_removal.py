"""The firewall's lines in the record of what was described, and the removal of deleted objects, on text."""

from __future__ import annotations

import random

import pytest
from helpers.awk_support import AWKS
from helpers.firewall_text_support import merge

from pvegen.pve.deleted_keys import list_firewall_defaults

WEB, TELNET, OTHER = "IN ACCEPT -p tcp -dport 80", "IN DROP -p tcp -dport 23", "IN ACCEPT -source 10.9.0.1"
WEB_NAME, TELNET_NAME = (f"rule/{rule.replace(' ', '_')}" for rule in (WEB, TELNET))


class Cluster:
    """The files and the record of a cluster with one node. ";" separates lines."""

    def __init__(self, present: str = "", awk: str = AWKS[0]) -> None:
        self.present, self.host, self.guest, self.awk = present, "", "", awk
        self.record: list[str] = []

    def check(self, wanted: str, removing: str = "") -> dict[str, list[str]]:
        lines = ";".join([wanted, *(f"@recorded {line}" for line in self.record)])
        return merge(lines, self.present, host=self.host, guest=self.guest, removing=removing, awk=self.awk)

    def apply(self, wanted: str, removing: str = "1") -> dict[str, list[str]]:
        found = self.check(wanted, removing)
        self.record = found.get("record", [])
        self.present, self.host = (";".join(found.get(file, [])) for file in ("cluster", "node/pve1"))
        self.record = self.check(wanted).get("record", [])
        return found


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_only_a_plan_removes_the_old_version_of_a_rule_and_an_undescribed_one_stays(awk: str) -> None:
    cluster = Cluster(f"[RULES];{OTHER}", awk)
    cluster.apply(f"[RULES];{WEB}")
    assert cluster.apply(f"[RULES];{WEB}80", removing="")["undescribed"] == [f"firewall/{WEB_NAME}"]
    assert cluster.present == f"[RULES];{WEB}80;{WEB};{OTHER}"
    assert "risky" in cluster.apply(f"[RULES];{WEB}80")
    assert (cluster.present, cluster.record) == (f"[RULES];{WEB}80;{OTHER}", [f"firewall {WEB_NAME}80"])


def test_an_edited_rule_does_not_overtake_a_rule_that_blocks_an_address() -> None:
    cluster = Cluster()
    cluster.apply(f"[RULES];{WEB}")
    cluster.present = f"[RULES];IN DROP -source 192.0.2.7;{WEB};IN DROP"
    cluster.apply(f"[RULES];{WEB} -log info")
    assert cluster.present == f"[RULES];IN DROP -source 192.0.2.7;{WEB} -log info;IN DROP"


@pytest.mark.parametrize(("meanwhile", "wanted"), [("", ""), (f"[RULES];{WEB}", "@except firewall/rule/*80")])
def test_a_later_namesake_of_an_object_that_was_gone_or_excepted_stays(meanwhile: str, wanted: str) -> None:
    cluster = Cluster()
    cluster.apply(f"[RULES];{WEB}")
    cluster.present = meanwhile
    cluster.apply(f"{wanted}")
    cluster.present = f"[RULES];{WEB}"
    assert not cluster.check("", "1").keys() & {"change", "undescribed"}


def test_a_rule_is_recorded_only_once_it_exists_and_its_copy_is_not_deleted() -> None:
    assert Cluster().check(f"[RULES];{WEB}")["record"] == [f"firewall-new {WEB_NAME}"]
    cluster = Cluster(f"[RULES];{WEB};{WEB}")
    cluster.apply(f"[RULES];{WEB}")
    assert "undescribed" not in cluster.check(f"[RULES];{WEB}")


def test_a_rule_keeps_its_identity_when_it_is_disabled_or_rewritten() -> None:
    cluster = Cluster()
    cluster.apply("[RULES];IN SSH(DROP) -source 10.9.0.0/24")
    cluster.present = "[RULES];|IN ssh(DROP) --source 10.9.0.1/24 -log nolog"
    assert cluster.check("")["undescribed"] and "grants" not in cluster.check("")
    assert "undescribed" not in cluster.check("@except firewall/rule/IN_SSH*")


def test_an_object_stays_while_something_of_its_kind_refers_to_it() -> None:
    cluster = Cluster("[RULES];IN Web(ACCEPT)")
    cluster.guest = "IN ACCEPT -source +dc/web"
    cluster.apply(f"[ALIASES];web 10.1.0.1;[IPSET web];10.2.0.0/24;[group web];{WEB}")
    found = cluster.apply("")
    assert (found["used"], found["undescribed"]) == (
        ["firewall/ipset/web"],
        ["firewall/group/web", "firewall/alias/web"],
    )
    assert cluster.record == ["firewall ipset/web"]
    cluster.guest = ""
    cluster.apply("")
    assert (cluster.present, cluster.record) == ("[RULES];IN Web(ACCEPT)", [])


def test_an_excepted_group_is_handed_over_with_its_rules() -> None:
    cluster = Cluster()
    cluster.apply(f"[group web];{WEB}")
    assert "change" not in cluster.apply("@except firewall/group/web") and cluster.record == []


def test_the_removal_of_a_blocking_rule_grants_access() -> None:
    cluster = Cluster()
    cluster.apply(f"[group ours];{TELNET};[RULES];{WEB};{TELNET};GROUP ours")
    assert cluster.check("")["grants"] == [f"firewall/{TELNET_NAME}", "firewall/rule/GROUP_ours"]


def test_a_management_network_is_removed_on_trial() -> None:
    cluster = Cluster("[IPSET management];10.7.0.0/24")
    cluster.apply("[IPSET management];10.0.5.0/24;10.9.0.0/24")
    assert "risky" in cluster.apply("[IPSET management];10.0.5.0/24")
    assert cluster.present == "[IPSET management];10.0.5.0/24;10.7.0.0/24"


def test_the_rules_of_a_node_stay_recorded_while_its_file_exists() -> None:
    cluster = Cluster()
    cluster.record = ["firewall node/pve2/IN_DROP", "firewall node/pve3/IN_DROP"]
    cluster.apply("@other node/pve2")
    assert cluster.record == ["firewall node/pve2/IN_DROP"]


def test_a_deleted_comment_is_unset_once() -> None:
    objects = "[ALIASES];desk 10.0.0.1{0};[RULES];IN DROP{0};[group web]{0}"
    cluster = Cluster()
    cluster.apply(objects.format(" # ours"))
    assert "risky" not in cluster.apply(objects.format(""), removing="")
    assert cluster.present == objects.format("")
    cluster.present = objects.format(" # theirs")
    assert "change" not in cluster.check(objects.format(""))


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_a_deleted_comment_that_somebody_has_changed_stays_and_is_named_once(awk: str) -> None:
    cluster = Cluster(awk=awk)
    cluster.apply("[RULES];IN DROP # ours")
    cluster.present = "[RULES];IN DROP # theirs"
    assert cluster.apply("[RULES];IN DROP")["foreign-comment"] == ["firewall/rule/IN_DROP"]
    assert cluster.present == "[RULES];IN DROP # theirs" and cluster.record == ["firewall rule/IN_DROP"]
    cluster.record.append("firewall-comment rule/IN_DROP")  # as 0.9.0 has recorded it
    cluster.apply("[RULES];IN DROP")
    assert cluster.present == "[RULES];IN DROP"


def test_only_a_rule_that_existed_before_is_taken_over_and_found() -> None:
    cluster = Cluster(f"[RULES];{WEB}")
    wanted = f"[ALIASES];desk 10.0.0.1;[IPSET web];desk;[group web];{WEB};[RULES];{WEB};{TELNET}"
    assert cluster.apply(wanted)["origin"] == [f"takeover firewall firewall/{WEB_NAME}"]
    assert "origin" not in cluster.apply(wanted)
    assert cluster.check("")["origin"] == [f"found firewall/{WEB_NAME}"]


def describe_objects(chance: random.Random, owner: str, numbers: range) -> dict[str, list[str]]:
    """Returns random entries by the lines that start their section."""
    rules = [f"IN {chance.choice(['ACCEPT', 'DROP'])} -p tcp -dport {number}" for number in numbers]
    return {
        "[ALIASES]": [f"{owner} 10.1.0.{numbers[0]}"],
        "[IPSET management]": [f"10.2.0.{number}" for number in chance.sample(numbers, 2)],
        f"[IPSET {owner}]": [owner],
        "[RULES]": chance.sample([*rules, f"GROUP {owner}"], 3),
        f"[group {owner}]": [f"IN ACCEPT -source +{owner}"],
        "@file node/pve1;[RULES]": chance.sample(rules, 2),
    }


def join_sections(*descriptions: dict[str, list[str]]) -> str:
    return ";".join(f"@file cluster;{head};{';'.join(lines)}" for one in descriptions for head, lines in one.items())


@pytest.mark.not_quick
@pytest.mark.parametrize("seed", range(8))
def test_a_revert_restores_the_files_and_the_record(seed: int) -> None:
    chance = random.Random(seed)
    theirs, base, added = (
        describe_objects(chance, owner, range(first, first + 5))
        for owner, first in (("theirs", 10), ("base", 20), ("added", 30))
    )
    cluster = Cluster()
    cluster.apply(join_sections(theirs))
    cluster.record = []
    old = f"[group pvegen-allow];@complete;{join_sections(base)}"
    cluster.apply(old)
    before = cluster.present, cluster.host, cluster.record
    cluster.apply(f"[group pvegen-allow];{WEB};{join_sections(added)};@file cluster;{old}")
    assert "added" in cluster.present and "GROUP pvegen-allow" in cluster.present
    cluster.apply(old)
    assert (cluster.present, cluster.host, cluster.record) == before


DEFAULTS = ";".join(list_firewall_defaults())


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_only_a_plan_removes_a_deleted_option_whose_default_is_safer(awk: str) -> None:
    cluster = Cluster("[OPTIONS];ebtables: 0", awk)
    cluster.apply(
        f"{DEFAULTS};[OPTIONS];policy_in: ACCEPT;policy_out: DROP;enable: 0;@file node/pve1;[OPTIONS];enable: 0"
    )
    deleted = ["firewall/option/policy_in:ACCEPT", "firewall/node/pve1/option/enable:0"]
    assert cluster.apply(DEFAULTS, removing="")["undescribed"] == deleted
    assert "policy_in: ACCEPT" in cluster.present and "enable: 0" in cluster.host

    assert "risky" in cluster.apply(DEFAULTS)
    assert (cluster.present, cluster.host, cluster.record) == (
        "[OPTIONS];policy_out: DROP;enable: 0;ebtables: 0",
        "",
        [],
    )


@pytest.mark.parametrize(
    ("applied", "present", "wanted"),
    [("DROP", "DROP", ""), ("REJECT", "ACCEPT", ""), ("ACCEPT", "ACCEPT", "@except firewall/option/*")],
)
def test_a_safe_changed_or_excepted_option_stays(applied: str, present: str, wanted: str) -> None:
    cluster = Cluster()
    cluster.apply(f"{DEFAULTS};[OPTIONS];policy_in: {applied}")
    cluster.present = f"[OPTIONS];policy_in: {present}"
    assert not cluster.check(f"{DEFAULTS};{wanted}", "1").keys() & {"change", "undescribed"}


def test_an_unset_option_is_removed_from_its_file_without_a_plan() -> None:
    cluster = Cluster()
    cluster.apply(f"{DEFAULTS};[OPTIONS];policy_in: ACCEPT;enable: 1;@file node/pve1;[OPTIONS];enable: 0;ndp: 0")
    found = cluster.apply(f"{DEFAULTS};[OPTIONS];@unset policy_in;@file node/pve1;[OPTIONS];@unset enable", removing="")
    assert "risky" in found and "undescribed" not in found
    assert (cluster.present, cluster.host, cluster.record) == ("[OPTIONS];enable: 1", "[OPTIONS];ndp: 0", [])


MEMBERS = "[IPSET admins];10.9.0.1;10.9.0.2"


@pytest.mark.parametrize(("action", "grants"), [("ACCEPT", False), ("DROP", True)])
def test_only_a_plan_removes_the_deleted_members_of_an_ip_set(action: str, grants: bool) -> None:
    rules = f"[RULES];IN {action} -source +admins"
    cluster = Cluster()
    cluster.apply(f"{MEMBERS};@complete;{rules}")
    found = cluster.apply(f"[IPSET admins];{rules}", removing="")
    assert found["undescribed"] == ["firewall/ipset/admins/10.9.0.1", "firewall/ipset/admins/10.9.0.2"]
    assert ("grants" in found) == grants
    assert cluster.present == f"{MEMBERS};{rules}"

    cluster.apply(f"@except firewall/ipset/admins/*.2;[IPSET admins];{rules}")
    assert cluster.present == f"[IPSET admins];10.9.0.2;{rules}"
    cluster.present = f"{MEMBERS};{rules}"
    assert "undescribed" not in cluster.check(f"[IPSET admins];{rules}", "1")


def test_members_that_were_never_described_stay() -> None:
    cluster = Cluster(MEMBERS)
    cluster.apply("[IPSET admins]")
    cluster.apply("[IPSET admins]")
    assert cluster.present == MEMBERS
