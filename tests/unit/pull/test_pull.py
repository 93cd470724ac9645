"""What `pvegen pull` takes from the cluster, and what it leaves."""

from __future__ import annotations

import difflib
import re
import tomllib
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from helpers.account_support import format_table as table
from helpers.import_facts_support import extend_facts
from helpers.pull_support import HEAD, list_facts, make_many_changes, make_snapshot, make_view, pull_file
from helpers.workstation import ROOT, read_tree

from pvegen.bundle.file import rewrite_atomically
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import MapOf
from pvegen.document.positions import parse_syntax_tree
from pvegen.messages.errors import UserError
from pvegen.probe.facts import MAX_SIZE
from pvegen.pull import files
from pvegen.pull.entries import load_rules
from pvegen.pull.merge import find_differences, find_differing_values
from pvegen.pull.report import list_findings
from pvegen.pull.snapshot import parse_complete_facts
from pvegen.tables.pull_rules import Entry, Values

GROUPS = table("[[group]]", name="ops") + table("[[group]]", name="dev")
ANNA = table("[[user]]", name="anna@pam")
JOB = table("[[backup]]", id="nightly", storage="local")
DAILY = JOB + 'time = "21:00"\n'
FIREWALL = table("[firewall]", management=["10.0.0.0/24"])
ALIAS = table("[[firewall.alias]]", name="office", cidr="10.0.7.0/24")
GROUP_OF_RULES = table("[[firewall.group]]", name="web")
REALM = table("[[realm]]", name="corp", type="ad", mode="ldap", domain="example.org", server1="10.0.0.9")
SYNC = 'sync_time = "04:00"\n'
HA = table("[[ha.resource]]", sid="vm:100")


def acl(groups: str, roles: str, path: str = "/") -> str:
    return table("[[acl]]", path=path, groups=groups.split(), roles=roles.split())


def rule(port: int, action: str = "ACCEPT") -> str:
    return table("[[firewall.rule]]", type="in", action=action, proto="tcp", dport=str(port))


def node_rule(port: int, action: str = "ACCEPT") -> str:
    """Returns a rule of the last node."""
    return rule(port, action).replace("[[", "[[node.")


def facts(tables: str, *more: str) -> list[str]:
    return [*list_facts(make_view(tables)), *more]


class Pulled:
    """A pull. The cluster is given as tables or facts. `then` and `edited` default to the applied tables."""

    def __init__(
        self,
        folder: Path,
        applied: str,
        now: str | list[str],
        *,
        then: str | list[str] | None = None,
        edited: str | None = None,
        add: Sequence[str] = (),
        head: str = HEAD,
    ) -> None:
        path, before = folder / "cluster.toml", head + (applied if edited is None else edited)
        path.write_text(before, "utf-8")
        old, new = (facts(one) if isinstance(one, str) else one for one in (applied if then is None else then, now))
        self.found, self.proposal = pull_file(path, make_view(applied, head), old, new, add)
        self.text = path.read_text("utf-8")
        diff = list(difflib.unified_diff(before.splitlines(), self.text.splitlines(), n=0))[2:]
        self.lines = [line for line in diff if line[0] in "+-" and line[1:]]
        self.report = [" ".join(line.split()) for line in list_findings(self.found, self.proposal) if line[:1] == " "]


@pytest.mark.parametrize(
    ("start", "applied", "now", "lines"),
    [
        (JOB, 'schedule = "sat 21:00"', 'schedule = "mon..fri 22:00"', ['+schedule = "mon..fri 22:00"']),
        (JOB, 'time = "21:00"', 'schedule = "sat 21:00"', ['+days = ["sat"]']),
        (JOB, 'time = "21:00" # why\ndays = []', 'schedule = "*/30"', ['+schedule = "*/30" # why']),
        (DAILY, 'days = ["sat"]', "", ["+days = []"]),
        (DAILY, "exclude = [100]", "guests = [101]", ["+guests = [101]"]),
        (DAILY, "keep_last = 2\nkeep_daily = 7", "keep_daily = 7", ["+keep_last = 0"]),
        (DAILY, "keep_last = 2\nkeep_daily = 7\nkeep_weekly = 0", "", []),
        (ANNA, "enable = false", "", ["+enable = true"]),
        (ANNA, 'expire = "2037-01-31"', 'expire = "2037-01-30"', ['+expire = "2037-01-30"']),
        (ANNA, "expire = 2037-01-31", 'expire = "2037-01-30"', ['+expire = "2037-01-30"']),
        (ANNA, "expire = 2037-01-31 18:00:00Z # why", 'expire = "2037-01-20"', ['+expire = "2037-01-20" # why']),
        (ANNA, 'expire = "2037-01-31"', "", []),
        (GROUPS + ANNA, 'groups = ["ops"]', "", ["+groups = []"]),
        (HA, 'state = "started"', 'state = "disabled"', ['+state = "disabled"']),
        (REALM, SYNC + 'sync_removes = ["acl"]', "", []),
        (GROUPS, acl("ops dev", "PVEAdmin"), acl("ops", "PVEAdmin"), ['+groups = ["ops"]']),
        (GROUPS, acl("ops", "PVEAdmin"), acl("ops dev", "PVEAdmin"), ['+groups = ["ops", "dev"]']),
        (GROUPS, acl("ops dev", "PVEAdmin"), acl("ops dev", "PVEAuditor"), ['+roles = ["PVEAuditor"]']),
        (FIREWALL, rule(80) + 'comment = "web"', rule(81) + 'comment = "web"', ['+dport = "81"']),
        (FIREWALL + rule(80), 'comment = "web"', 'comment = "Web, 100% # ü"', ['+comment = "Web, 100% # ü"']),
        (FIREWALL + ALIAS, "", 'comment = "Office"', ['+comment = "Office"']),
        (FIREWALL + '[[firewall.group]]\nname = "web"\n', 'comment = "a"', 'comment = "b"', ['+comment = "b"']),
        (FIREWALL, node_rule(80), node_rule(81), ['+dport = "81"']),
        (FIREWALL, "", "[node.firewall]\nndp = false", ["+[node.firewall]", "+ndp = false"]),
        (FIREWALL, "[node.firewall]\nenable = true\nndp = true", "[node.firewall]\nndp = false", ["+ndp = false"]),
        (
            "[datacenter]\n",
            'description = "a"',
            'description = "- a  \\n\\nb"',
            ['+description = """', "+- a  ", '+b"""'],
        ),
        (DAILY, "", 'notes_template = "{{node}}\\n{{vmid}}"', ['+notes_template = "{{node}}\\\\n{{vmid}}"']),
        (FIREWALL, rule(80).replace('"80"', "80"), rule(81), ["+dport = 81"]),
        (FIREWALL + rule(80), "", "enable = false", ["+enable = false"]),
    ],
)
def test_a_changed_setting_is_edited_in_place(
    tmp_path: Path, start: str, applied: str, now: str, lines: list[str]
) -> None:
    pulled = Pulled(tmp_path, start + applied, start + now)
    assert [line for line in pulled.lines if line[0] == "+"] == lines
    assert lines or pulled.text.strip() == (HEAD + start).strip()


@pytest.mark.parametrize(
    ("start", "applied", "now"),
    [
        (ANNA, 'expire = "2037-01-31"', 'expire = "2037-01-30T05:00:00Z"'),
        (DAILY, "repeat_missed = false", 'mode = "snapshot"\nfleecing_enabled = false'),
        (DAILY, 'notification_mode = "auto"', 'notification_mode = "notification-system"'),
        (DAILY, "keep_last = 0\nkeep_daily = 7", "keep_daily = 7"),
        (JOB, 'schedule = "mon..wed 1:00"', 'schedule = "mon,tue,wed 01:00"'),
        (HA, 'state = "started"', 'state = "stopped"'),
        ('[[replication]]\nid = "100-0"\n', 'target = "pve2"\nschedule = "*/15"', 'target = "pve1"'),
        ("[datacenter]\n", "crs_ha_rebalance_on_start = false", 'crs_ha = "basic"'),
        (REALM + SYNC + table("[[user]]", name="bob@corp"), 'groups = ["it-corp"]', ""),
        (REALM + SYNC, "", table("[[group]]", name="it-corp") + table("[[user]]", name="bob@corp")),
        (
            REALM + SYNC + table("[[user]]", name="bob@corp"),
            "groups = []",
            'groups = ["it-corp"]\nemail = "b@example.org"\n[[group]]\nname = "it-corp"',
        ),
        (
            table(
                "[[realm]]", name="sso", type="openid", issuer_url="https://example.org", client_id="a", autocreate=True
            ),
            "",
            table("[[user]]", name="bob@sso"),
        ),
        (
            '[exclusive]\nexcept = ["user/anna@*"]\n',
            "",
            ANNA
            + table("[[token]]", user="anna@pam", name="tf", privsep=False)
            + table("[[acl]]", path="/", users=["anna@pam"], roles=["PVEAdmin"]),
        ),
    ],
)
def test_what_is_no_drift_is_not_taken(tmp_path: Path, start: str, applied: str, now: str) -> None:
    pulled = Pulled(tmp_path, start + applied, start + now, add=["*@corp", "*@sso"])
    assert (pulled.lines, pulled.report) == ([], [])


def test_a_holder_with_other_roles_leaves_its_table(tmp_path: Path) -> None:
    pulled = Pulled(
        tmp_path, acl("ops dev", "PVEAuditor") + GROUPS, acl("ops", "PVEAdmin") + acl("dev", "PVEAuditor") + GROUPS
    )
    assert [(one.groups, one.roles) for one in pulled.proposal.view.description.acl] == [
        (("dev",), ("PVEAuditor",)),
        (("ops",), ("PVEAdmin",)),
    ]
    assert pulled.report == ["@ops gets PVEAdmin on /"]


def test_a_conflict_shows_three_values_and_the_rest_is_taken(tmp_path: Path) -> None:
    pulled = Pulled(tmp_path, DAILY, JOB + 'time = "22:00"\nmode = "stop"', edited=DAILY + 'days = ["sat"]\n')
    assert pulled.lines == ['+mode = "stop"']
    assert pulled.report == [
        "job/nightly",
        'last applied: time = "21:00"',
        'description: time = "21:00", days = ["sat"]',
        'cluster: time = "22:00"',
    ]


@pytest.mark.parametrize(
    ("start", "applied", "edited", "now"),
    [
        (GROUPS, acl("ops", "PVEAdmin"), acl("ops", "PVEAuditor"), acl("ops", "Administrator")),
        (FIREWALL, rule(80), rule(81), rule(82)),
        (FIREWALL, rule(1) + rule(2) + rule(3), rule(2) + rule(1) + rule(3), rule(1) + rule(3) + rule(2)),
        ("", ANNA, ANNA + 'comment = "mine"', ""),
        ("", "", ANNA + 'comment = "mine"', ANNA + 'comment = "theirs"'),
        (ANNA, 'comment = "old"', "", 'comment = "theirs"'),
        (FIREWALL, GROUP_OF_RULES, GROUP_OF_RULES + rule(80).replace(".rule", ".group.rule"), ""),
    ],
)
def test_the_users_edit_wins(tmp_path: Path, start: str, applied: str, edited: str, now: str) -> None:
    pulled = Pulled(tmp_path, start + applied, start + now, edited=start + edited)
    assert (pulled.lines, len(pulled.found.conflicts)) == ([], 1)


def test_an_entry_that_was_described_after_the_last_apply_is_not_deleted(tmp_path: Path) -> None:
    pulled = Pulled(tmp_path, applied="", then=ANNA, now="", edited=ANNA)
    assert (pulled.text, pulled.found.conflicts) == (HEAD + ANNA, [])


def test_a_deleted_user_does_not_return_with_new_tokens_or_permissions(tmp_path: Path) -> None:
    now = ANNA + 'comment = "new"\n' + table("[[token]]", user="anna@pam", name="tf")
    now += table("[[acl]]", path="/", tokens=["anna@pam!tf"], roles=["PVEAdmin"])
    assert Pulled(tmp_path, ANNA, now, edited="", add=["*anna*"]).lines == []


@pytest.mark.parametrize("withdrawn", ["", "groups = []\n"])
def test_a_pending_removal_from_a_group_stays_pending(tmp_path: Path, withdrawn: str) -> None:
    start = table("[exclusive]", tables=["group"]) + GROUPS + ANNA
    pulled = Pulled(tmp_path, start + withdrawn, start + 'groups = ["ops", "dev"]', then=start + 'groups = ["ops"]')
    assert (pulled.lines[-1], pulled.report) == ('+groups = ["dev"]', ["user/anna@pam gets groups: dev"])


def test_older_objects_are_listed_and_taken_on_request(tmp_path: Path) -> None:
    pulled = Pulled(tmp_path, "", GROUPS, then=GROUPS, add=["group/o*"])
    assert (pulled.lines, pulled.report) == (["+[[group]]", '+name = "ops"'], ["group/dev", "group/ops"])


def test_an_object_that_an_import_would_skip_is_not_gone(tmp_path: Path) -> None:
    applied = DAILY + table("[[sdn.zone]]", zone="inner", type="simple") + REALM + SYNC
    now = "\n".join(facts(applied)).replace("21:00", "whenever").replace("04:00", "hourly")
    assert Pulled(tmp_path, applied, [now, "object sdn/zones.cfg future-option 1"]).lines == []


def test_an_older_reference_to_a_deleted_guest_goes_and_a_waiting_one_stays(tmp_path: Path) -> None:
    kept = table("[[ha.resource]]", sid="vm:200") + GROUPS + DAILY
    names = ("job/nightly 100", "job/nightly 101", "ha/resources.cfg/100 vm:100", "acl//vms/100:@ops 100")
    cluster = facts(GROUPS + DAILY + "guests = [101]", *(f"guest-reference {name}" for name in names))
    pulled = Pulled(
        tmp_path, HA + acl("ops", "PVEVMUser", "/vms/100") + kept + "guests = [100, 101]", cluster, then=cluster
    )
    assert pulled.text.split() == (HEAD + kept + "guests = [101]").split()


@pytest.mark.parametrize("own", ["guests = [101]", 'pool = "web"'])
def test_a_job_whose_described_guests_are_gone_does_not_become_one_for_all(tmp_path: Path, own: str) -> None:
    cluster = facts(DAILY + own, "guest-reference job/nightly 100")
    assert Pulled(tmp_path, DAILY + "guests = [100]", cluster, then=cluster).text == HEAD + DAILY + own


@pytest.mark.parametrize("is_older", [False, True])
@pytest.mark.parametrize("others", [[], [101]])
def test_an_exclusion_that_has_outlived_its_guest_goes(tmp_path: Path, others: list[int], is_older: bool) -> None:
    applied = f"{DAILY}exclude = {[100, *others]}"
    then = facts(applied, *(f"guest-reference job/nightly:exclude {guest}" for guest in (100, *others)))
    now = [*then, "lost-guest job/nightly:exclude 100"]
    assert Pulled(tmp_path, applied, now, then=now if is_older else then).text == f"{HEAD}{DAILY}exclude = {others}"


def test_a_holder_who_keeps_only_an_undescribed_role_leaves_the_description(tmp_path: Path) -> None:
    applied, then, now = (GROUPS + acl("ops", roles) for roles in ("PVEAuditor", "PVEAuditor PVEAdmin", "PVEAdmin"))
    assert Pulled(tmp_path, applied, now, then=then).text.split() == (HEAD + GROUPS).split()


@pytest.mark.parametrize("lines", [("|DROP", "ACCEPT", "DROP"), ("ACCEPT", "DROP", "|DROP")])
def test_a_disabled_copy_neither_disables_nor_moves_a_rule(tmp_path: Path, lines: tuple[str, ...]) -> None:
    rules = [f"firewall IN {line} -p tcp -dport 80".replace("IN |", "|IN ") for line in lines]
    now = facts(FIREWALL, "firewall [RULES]", *rules)
    assert Pulled(tmp_path, FIREWALL + rule(80) + rule(80, "DROP"), now).lines == []


def test_a_recorded_key_of_a_later_version_counts_as_deleted_by_the_user() -> None:
    view = make_view(ANNA)
    then, now = (make_snapshot(facts(tables), view) for tables in (ANNA, ""))
    found = find_differences(view, {"user": {"user/anna@pam": {"name": "anna@pam", "future": 1}}}, then, now)
    assert (found.changes, len(found.conflicts)) == ([], 1)


def test_secrets_and_invalid_objects_stay_out_and_the_rest_is_taken(tmp_path: Path) -> None:
    hook = [
        f"object notifications.cfg {line}"
        for line in ("webhook: chat", "method post", "url https://example.org/SECRET")
    ]
    odd = [
        "option http_proxy: http://a:SECRET@example.org",
        "storage future: new",
        "firewall [RULES]",
        "firewall IN ACCEPT -new 1",
    ]
    pulled = Pulled(tmp_path, FIREWALL, facts(FIREWALL + ANNA, *hook, *odd))
    assert pulled.lines == ["+[[user]]", '+name = "anna@pam"'] and "SECRET" not in str(pulled.report)
    assert [change.entry.table for change, _ in pulled.proposal.rejected] == ["notifications.webhook", "firewall.rule"]
    assert pulled.found.undescribable == ["storage/new"]


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("start", "less", "more"),
    [
        ("", "", ANNA),
        (ANNA, "enable = false", "enable = true"),
        (ANNA, 'expire = "2037-01-01"', 'expire = "2038-01-01"'),
        (
            ANNA
            + table("[[acl]]", path="/", tokens=["anna@pam!tf"], roles=["PVEAdmin"])
            + table("[[token]]", user="anna@pam", name="tf"),
            "privsep = true",
            "privsep = false",
        ),
        ('[[role]]\nname = "Ops"\n', 'privileges = ["VM.Audit"]', 'privileges = ["VM.Audit", "Sys.Modify"]'),
        (GROUPS, acl("ops", "NoAccess"), ""),
        (GROUPS + acl("ops", "PVEAdmin"), "propagate = false", ""),
        (GROUPS + acl("ops", "NoAccess"), "", "propagate = false"),
        (FIREWALL, "", rule(80)),
        (FIREWALL, rule(80, "DROP"), ""),
        (FIREWALL, "enable = true", "enable = false"),
        (FIREWALL, "allow = []", 'allow = ["9100/tcp"]'),
        (FIREWALL, node_rule(80, "DROP"), ""),
        (FIREWALL + "[node.firewall]\n", "enable = true", "enable = false"),
    ],
)
def test_only_new_access_is_named(tmp_path: Path, start: str, less: str, more: str) -> None:
    widened = Pulled(tmp_path, start + less, start + more)
    assert len(widened.proposal.list_new_access(widened.found)) == 1
    restricted = Pulled(tmp_path, start + more, start + less)
    assert restricted.lines and not restricted.proposal.list_new_access(restricted.found)


def test_each_widening_of_the_firewall_is_named_with_its_value(tmp_path: Path) -> None:
    now = table(
        "[firewall]", management=["10.0.0.0/24", "10.0.9.0/24"], enable=False, policy_in="ACCEPT", allow=["25/tcp"]
    )
    now += ALIAS.replace("7.0/24", "0.0/16") + 'comment = "new"\n[node.firewall]\nlog_level_in = "info"'
    assert sorted(Pulled(tmp_path, FIREWALL + ALIAS, now).report) == [
        "firewall gets allow: 25/tcp",
        "firewall gets enable = false",
        "firewall gets management: 10.0.9.0/24",
        'firewall gets policy_in = "ACCEPT"',
        'firewall/alias/office gets cidr = "10.0.0.0/16"',
    ]


IN_BOTH, IN_OPS = (f"{ANNA}groups = {groups}\n" for groups in (["ops", "dev"], ["ops"]))
OWN_ROLE = table("[[acl]]", path="/vms", users=["anna@pam"], roles=["PVEAuditor"])
INHERITED = "a removal lets anna@pam inherit PVEVMAdmin on "


@pytest.mark.parametrize(
    ("applied", "now", "expected"),
    [
        (IN_BOTH + acl("dev", "NoAccess", "/vms/100"), IN_OPS + acl("dev", "NoAccess", "/vms/100"), "/vms/100"),
        (IN_BOTH + acl("dev", "NoAccess", "/vms"), IN_OPS + acl("dev", "NoAccess", "/vms"), "/vms"),
        (IN_OPS + acl("ops", "PVEAuditor", "/vms/100"), IN_OPS, "/vms/100"),
        (IN_OPS + OWN_ROLE, IN_OPS, "/vms"),
        (IN_OPS + OWN_ROLE, IN_OPS + OWN_ROLE + "propagate = false\n", "/vms/*"),
        (IN_BOTH + acl("dev", "PVEAuditor", "/vms"), IN_BOTH, None),
        (IN_OPS + acl("ops", "Administrator", "/vms/100"), IN_OPS, None),
        (IN_OPS + OWN_ROLE, "", None),
    ],
)
def test_a_removal_that_uncovers_a_role_is_new_access(
    tmp_path: Path, applied: str, now: str, expected: str | None
) -> None:
    undescribed = acl("ops", "PVEVMAdmin", "/vms")
    pulled = Pulled(tmp_path, GROUPS + applied, GROUPS + now + undescribed, then=GROUPS + applied + undescribed)
    assert pulled.lines and pulled.report == ["acl//vms:@ops", *([INHERITED + expected] if expected else [])]


def test_leaving_a_group_that_is_kept_out_of_a_pool_is_new_access(tmp_path: Path) -> None:
    start = GROUPS + table("[[pool]]", name="hr") + acl("dev", "NoAccess", "/pool/hr")
    assert Pulled(tmp_path, start + IN_BOTH, start + IN_OPS).report == ["anna@pam loses NoAccess on /pool/hr"]


def list_recorded_facts(*names: str) -> list[str]:
    return [f"described-access {name}" for name in names]


def test_remaining_access_does_not_return_even_on_request(tmp_path: Path) -> None:
    tables = GROUPS + ANNA + table("[[token]]", user="anna@pam", name="tf", privsep=False) + acl("ops dev", "PVEAdmin")
    names = list_recorded_facts("user/anna@pam", "acl//:@ops:PVEAdmin", "acl//:@dev:PVEAdmin")
    cluster = facts(tables + acl("dev", "PVEAuditor"), *names)
    pulled = Pulled(tmp_path, GROUPS, cluster, then=cluster, add=["user/a*", "token/*", "acl/*"])
    assert pulled.lines == ["+[[acl]]", '+path = "/"', '+roles = ["PVEAuditor"]', '+groups = ["dev"]']
    assert pulled.found.deleted == ["user/anna@pam", "token/anna@pam!tf", "acl//:@ops"]


def test_a_remaining_membership_does_not_return_with_a_new_one(tmp_path: Path) -> None:
    then, now = (facts(GROUPS + user, *list_recorded_facts("user/anna@pam/group/ops")) for user in (IN_OPS, IN_BOTH))
    assert Pulled(tmp_path, GROUPS + ANNA, now, then=then).lines == ['+groups = ["dev"]']


@pytest.mark.not_quick
def test_pull_does_not_bring_back_what_waits_for_its_removal(tmp_path: Path) -> None:
    names = list_recorded_facts("job/nightly", "firewall/rule/IN_ACCEPT_-p_tcp_-dport_80", "sync/sync-corp")
    then = facts(REALM + SYNC + FIREWALL + rule(80) + DAILY, *names)
    now = [line.replace("04:00", "05:00") for line in then]
    options: dict[str, Any] = {"then": then, "add": ["job/*", "firewall/*"]}
    assert Pulled(tmp_path, REALM + FIREWALL, now, **options).lines == []
    options["then"] = [line for line in then if line not in names]
    unrecorded = Pulled(tmp_path, REALM + FIREWALL, [line for line in now if line not in names], **options).text
    assert all(text in unrecorded for text in ("nightly", "dport", "05:00"))


@pytest.mark.parametrize(
    ("start", "waiting", "now"),
    [
        (DAILY, "guests = [100]", "guests = [100, 101]"),
        (FIREWALL, 'allow = ["25/tcp"]', 'allow = ["25/tcp", "26/tcp"]'),
    ],
)
def test_pull_does_not_bring_back_a_list_that_waits_to_be_cleared(
    tmp_path: Path, start: str, waiting: str, now: str
) -> None:
    pulled = Pulled(tmp_path, start, start + now, then=start + waiting)
    assert (pulled.lines, len(pulled.found.conflicts)) == ([], 1)


def test_pull_offers_the_days_and_guests_of_a_job_without_these_keys() -> None:
    now = facts(DAILY + 'days = ["sat"]\nguests = [100]')
    view = make_view(DAILY)
    changes = find_differing_values(view, make_snapshot(now, view)).changes
    assert [change.values for change in changes] == [{"days": ["sat"]}, {"guests": [100]}]


@pytest.mark.parametrize("is_older", [False, True])
@pytest.mark.parametrize(("guests", "rest"), [([100, 101], DAILY + "guests = [101]"), ([100], "")])
def test_a_deleted_guest_leaves_its_job_and_the_last_one_takes_the_job_along(
    tmp_path: Path, guests: list[int], rest: str, is_older: bool
) -> None:
    applied = f"{DAILY}guests = {guests}"
    then = facts(applied, *(f"guest-reference job/nightly {guest}" for guest in guests))
    now = [*then, "lost-guest job/nightly 100"]
    assert Pulled(tmp_path, applied, now, then=now if is_older else then).text.split() == (HEAD + rest).split()


def test_a_permission_that_has_outlived_its_guest_goes(tmp_path: Path) -> None:
    applied = GROUPS + acl("ops", "PVEVMUser", "/vms/100")
    assert "/vms/100" not in Pulled(tmp_path, applied, facts(applied, "lost-guest acl//vms/100:@ops 100")).text


def test_a_container_with_a_new_mac_address_keeps_its_exclusion(tmp_path: Path) -> None:
    applied = DAILY + "exclude = [200]"
    pulled = Pulled(tmp_path, applied, facts(applied, "doubtful-guest job/nightly:exclude 200"))
    assert pulled.lines == [] and "may be the same guest" in pulled.report[0]


@pytest.mark.parametrize(
    ("applied", "label"),
    [
        (table("[datacenter]", http_proxy="http://proxy.example.org"), "datacenter (http_proxy)"),
        (
            table("[[storage]]", id="nas", type="nfs", server="10.0.0.9", export="/a", options="vers=4"),
            "storage/nas (options)",
        ),
    ],
)
def test_a_key_whose_value_has_become_secret_stays(tmp_path: Path, applied: str, label: str) -> None:
    now = [re.sub("http://.*|vers=4", "<hidden>", fact) for fact in facts(applied)]
    pulled = Pulled(tmp_path, applied, now)
    assert (pulled.lines, pulled.report) == ([], [label])


def test_a_recorded_rule_is_recognized_in_the_spelling_of_the_scripts(tmp_path: Path) -> None:
    names = list_recorded_facts("firewall/rule/IN_SSH(ACCEPT)_-source_10.0.9.9")
    cluster = facts(FIREWALL, "firewall [RULES]", "firewall IN ssh(ACCEPT) -source 10.0.9.9/32 -log nolog", *names)
    pulled = Pulled(tmp_path, FIREWALL, cluster, then=cluster, add=["firewall/*"])
    assert (pulled.lines, len(pulled.found.deleted)) == ([], 1)


def test_a_changed_built_in_object_is_listed(tmp_path: Path) -> None:
    assert Pulled(tmp_path, "", ["account user:root@pam:1:0:::root@example.org::"]).report == ["user/root@pam"]
    then, now = (["storage dir: local", f"storage content {one}"] for one in ("iso,backup", "backup,iso"))
    assert Pulled(tmp_path, "", now, then=then).report == []


@pytest.mark.not_quick
def test_a_new_rule_goes_to_its_node_unless_the_last_facts_lacked_the_nodes(tmp_path: Path) -> None:
    now = facts(FIREWALL, "node-firewall pve1 [RULES]", "node-firewall pve1 IN DROP -p tcp -dport 80")
    nodes = Pulled(tmp_path, FIREWALL, now).proposal.view.description.node
    assert [len(node.firewall.rule) for node in nodes] == [1, 0, 0]
    released = [fact for fact in facts(FIREWALL) if fact != "reads node-firewalls"]
    pulled = Pulled(tmp_path, FIREWALL, now, then=released)
    assert (pulled.lines, pulled.report) == ([], ["firewall/node/pve1/IN_DROP_-p_tcp_-dport_80"])


@pytest.mark.not_quick
def test_the_number_of_parses_does_not_grow_with_the_changes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def count_long_parses(count: int) -> int:
        lengths.clear()
        applied, then, now = make_many_changes(count)
        pulled = Pulled(tmp_path, applied, now, then=then)
        assert len(pulled.proposal.rejected) == count and len(pulled.found.changes) >= 8 * count
        return sum(length > len(HEAD) for length in lengths)

    def parse(text: str) -> Any:
        lengths.append(len(text))
        return parse_syntax_tree(text)

    lengths: list[int] = []
    monkeypatch.setattr("pvegen.document.editor.parse_syntax_tree", parse)
    assert count_long_parses(3) == count_long_parses(6)


def test_the_guide_names_every_table_that_is_not_compared() -> None:
    rows = (ROOT / "docs/watch.md").read_text().partition("| Not compared |\n")[2].partition("\n\n")[0]
    tables = {name for name, key in Description.KEYS.items() if isinstance(key.kind, type | MapOf)}
    assert tables - {name.partition(".")[0] for name in load_rules()} <= set(re.findall(r"`\[+(\w+)\]", rows))


def test_lines_of_user_cfg_without_a_name_are_ignored(tmp_path: Path) -> None:
    lines = ("user::1:0:", "group:::", "token:anna@pam:0:1:", "acl:1::anna@pam:PVEAdmin:")
    pulled = Pulled(tmp_path, ANNA, facts(ANNA, *(f"account {line}" for line in lines)))
    assert (pulled.lines, pulled.report) == ([], [])


def test_without_a_record_each_missing_object_is_named() -> None:
    tables = GROUPS + ANNA + acl("ops", "PVEAdmin") + REALM + SYNC + DAILY + HA + FIREWALL + ALIAS + node_rule(80)
    view = make_view(tables)
    assert find_differing_values(view, make_snapshot(facts(tables), view)).missing == []
    found = find_differing_values(view, make_snapshot(facts(GROUPS + REALM + HA + FIREWALL + node_rule(80)), view))
    assert sorted(found.missing) == ["acl//:@ops", "firewall/alias/office", "job/nightly", "user/anna@pam"]
    assert found.changes == []


def test_a_job_that_may_be_in_vzdump_cron_is_not_called_missing() -> None:
    view = make_view(DAILY)
    now = facts("", "cron 0 21 * * * root vzdump --all 1 --storage local")
    assert find_differing_values(view, make_snapshot(now, view)).missing == []


def test_without_a_record_only_the_values_of_described_keys_are_offered() -> None:
    view = make_view(GROUPS + ANNA + 'comment = "mine"\nfirstname = "Anna"\n' + DAILY + "exclude = [100]")
    now = facts(ANNA + 'comment = "theirs"\nlastname = "A"\n' + HA + DAILY + "guests = [101]")
    found = find_differing_values(view, make_snapshot(now, view))
    assert [change.values for change in found.changes] == [{"comment": "theirs"}, {"exclude": None, "guests": [101]}]


@pytest.mark.parametrize(
    "text",
    [
        extend_facts("unreliable no-quorum"),
        extend_facts().replace("user 0", "user 1000"),
        extend_facts()[:-4],
        extend_facts("account " + "a" * MAX_SIZE),
    ],
    ids=["quorum", "root", "truncated", "long"],
)
def test_facts_that_may_lack_objects_are_refused(text: str) -> None:
    with pytest.raises(UserError, match="pve1"):
        parse_complete_facts("pve1", text.encode())


def test_all_files_are_written_or_none(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "cluster.toml").write_text(f'include = ["link.toml"]\n{HEAD}')
    (tmp_path / "shared.toml").write_text(ANNA)
    (tmp_path / "shared.toml").chmod(0o600)
    (tmp_path / "link.toml").symlink_to("shared.toml")
    description, before = files.DescriptionFiles(tmp_path / "cluster.toml"), read_tree(tmp_path)
    edited, write = {name: f"{text}# new\n" for name, text in description.texts.items()}, rewrite_atomically

    def fail_for_second_file(path: Path, data: bytes) -> None:
        write(path / "blocked" if path.name == "cluster.toml" else path, data)

    with monkeypatch.context() as patch, pytest.raises(UserError):
        patch.setattr(files, "rewrite_atomically", fail_for_second_file)
        description.write(edited)
    assert read_tree(tmp_path) == before
    description.write(edited)
    assert (tmp_path / "shared.toml").read_text() == f"{ANNA}# new\n"
    assert (tmp_path / "shared.toml").stat().st_mode & 0o777 == 0o600
    with pytest.raises(UserError, match="edited while"):
        description.write(edited)


@pytest.mark.parametrize(
    ("options", "stated"),
    [((), {"mode": "ldap"}), (("realm mode ldaps",), {"mode": "ldaps", "verify": False})],
)
def test_new_realm_is_added_with_its_present_encryption(options: tuple[str, ...], stated: dict, tmp_path: Path) -> None:
    path = tmp_path / "cluster.toml"
    path.write_text(HEAD)
    now = ["realm ad: corp", "realm domain example.org", "realm server1 10.0.0.9", *options]
    _, proposal = pull_file(path, make_view(""), [], now)
    assert not proposal.rejected
    (realm,) = tomllib.loads(path.read_text())["realm"]
    assert {key: realm[key] for key in ("mode", "verify") if key in realm} == stated


UNSET = 'unset = ["script", "lockwait", "tmpdir"]\n'


@pytest.mark.parametrize(
    ("start", "applied", "now", "result"),
    [
        (DAILY, UNSET, "", UNSET),
        (DAILY, UNSET, "lockwait = 5", 'lockwait = 5\nunset = ["script", "tmpdir"]'),
        (DAILY, UNSET, 'lockwait = 5\nscript = "/a"', 'lockwait = 5\nscript = "/a"\nunset = ["tmpdir"]'),
        (DAILY, 'unset = ["mode"]', 'mode = "snapshot"', 'mode = "snapshot"'),
        (DAILY, 'unset = ["exclude-path"]', 'exclude_path = ["/a"]', 'exclude_path = ["/a"]'),
        (ANNA, 'unset = ["enable"]', "enable = true", 'unset = ["enable"]'),
        (ANNA, 'unset = ["enable"]', "enable = false", "enable = false"),
        (FIREWALL, 'unset = ["policy_out"]', 'policy_out = "DROP"', 'policy_out = "DROP"'),
    ],
)
def test_a_key_that_gets_a_value_leaves_unset(tmp_path: Path, start: str, applied: str, now: str, result: str) -> None:
    pulled = Pulled(tmp_path, f"{start}{applied}\n", f"{start}{now}\n", then=start)
    assert (pulled.found.conflicts, pulled.proposal.rejected) == ([], [])
    assert tomllib.loads(f"{start}{result}").items() <= tomllib.loads(pulled.text).items()


def test_a_pending_unset_is_kept(tmp_path: Path) -> None:
    applied = DAILY + "lockwait = 5\n"
    pulled = Pulled(tmp_path, applied, applied, edited=DAILY + UNSET)
    assert (pulled.lines, pulled.found.conflicts) == ([], [])


@pytest.mark.parametrize("applied", ["", "lockwait = 5\n"])
def test_a_new_value_of_a_newly_unset_key_is_a_conflict(tmp_path: Path, applied: str) -> None:
    pulled = Pulled(tmp_path, DAILY + applied, DAILY + "lockwait = 9\n", edited=DAILY + UNSET)
    assert pulled.lines == []
    assert [conflict.described for conflict in pulled.found.conflicts] == [{"unset": ["lockwait"]}]


@pytest.mark.parametrize(
    ("table", "key", "gives_access"),
    [
        ("user", "enable", True),
        ("user", "expire", True),
        ("user", "comment", False),
        ("token", "privsep", False),
        ("realm", "filter", True),
        ("realm", "comment", False),
        ("firewall", "policy_out", True),
        ("firewall", "log_ratelimit", False),
    ],
)
def test_access_is_judged_by_the_default_of_an_unset_key(table: str, key: str, gives_access: bool) -> None:
    def list_entries(values: Values) -> dict[str, Entry]:
        return {"one": Entry(table, "one", (), {"name": "one"} | values)}

    lines = load_rules()[table].list_new_access(list_entries({}), list_entries({"unset": [key]}))
    assert any(lines) == gives_access
