"""Property: where `pvegen diff` says "left unchanged", the new script has nothing to do on a node of the old one."""

from __future__ import annotations

import copy
import random
import tomllib
from collections.abc import Iterator
from typing import Any

import pytest
import tomli_w
from helpers.diff_support import compare_views
from sandbox import Sandbox

from pvegen.describe.load import load_description_text
from scripts import support

pytestmark = [pytest.mark.sandbox, pytest.mark.xdist_group("diff-left-unchanged")]

OLD = tomllib.loads(
    """
time = { servers = ["10.0.0.1", "10.0.0.2"] }
web = { allow = ["10.0.0.0/24", "10.0.5.0/24"] }
datacenter = { mac_prefix = "BC:24:12", migration_network = "10.0.0.0/24" }
storage = [{ id = "data", type = "dir", path = "/srv/data", content = ["backup", "iso"], nodes = ["pve1"], keep_last = 3, keep_weekly = 2 }]
backup = [{ id = "nightly", storage = "data", time = "21:05", days = ["mon", "tue"], mode = "stop", exclude = [100, 101], enabled = false }]
role = [{ name = "Monitor", privileges = ["Sys.Audit", "VM.Audit"] }]
group = [{ name = "admins", comment = "All of it" }, { name = "guests" }]
user = [{ name = "anna@pam", groups = ["admins", "guests"], email = "anna@example.org", enable = false }, { name = "ben@pam", groups = ["guests"] }]
pool = [{ name = "shop", comment = "The shop", storages = ["data", "local"] }]
acl = [
    { path = "/", groups = ["admins", "guests"], roles = ["Monitor", "PVEVMUser"], propagate = false },
    { path = "/", groups = ["admins"], users = ["ben@pam"], roles = ["PVEAuditor"] },
]
notifications.matcher = [{ name = "failures", match_severity = ["error"], target = ["mail-to-root"], comment = "Errors" }]
file = [{ path = "/etc/motd.d/welcome", content = "Welcome\\n", mode = "0600", secret = false }]
sysctl = { "net.ipv4.tcp_fin_timeout" = 30, "net.ipv4.tcp_syn_retries" = 4 }
service = [{ name = "fstrim.timer", state = "stopped" }]
firewall.enable = false
firewall.management = ["10.0.0.0/24", "10.0.5.0/24"]
firewall.allow = ["9100/tcp", "9200/tcp from 10.0.6.0/24"]
firewall.policy_in = "REJECT"
firewall.alias = [{ name = "monitor", cidr = "10.0.0.20", comment = "Prometheus" }, { name = "spare", cidr = "10.0.0.21" }]
firewall.ipset = [{ name = "probes", cidr = ["monitor", "10.0.6.0/24"], comment = "Probes" }]
firewall.group = [{ name = "web", rule = [{ type = "in", action = "ACCEPT", macro = "HTTP" }, { type = "in", action = "ACCEPT", macro = "HTTPS" }] }]
firewall.rule = [
    { type = "in", action = "ACCEPT", source = "+probes", proto = "tcp", dport = 9300, comment = "Metrics" },
    { type = "in", action = "DROP", proto = "tcp", dport = 23, log = "info", enable = false },
]
"""
    + support.PLAIN
)

Edit = tuple[tuple[str | int, ...], str]


def list_edits(value: Any, path: tuple[str | int, ...] = ()) -> Iterator[Edit]:
    """Yields each way to describe less: to delete a table, a key or an item, or to empty a list."""
    children = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for name, child in children:
        yield (*path, name), "delete"
        if isinstance(child, list):
            yield (*path, name), "empty"
        yield from list_edits(child, (*path, name))


def apply_edits(edits: list[Edit]) -> str:
    """Returns the old description with these edits. Later items and inner keys go first, so that all paths stay valid."""
    data = copy.deepcopy(OLD)
    for (*parents, name), action in sorted(dict(edits).items(), reverse=True):
        table = data
        for parent in parents:
            table = table[parent]
        if action == "empty":
            table[name] = []
        else:
            del table[name]
    return tomli_w.dumps(data)


def is_reported_as_left(edits: list[Edit]) -> bool:
    new = load_description_text("new.toml", apply_edits(edits)).view
    if new is None:
        return False
    return {change.risk for change in compare_views(OLD_VIEW, new).changes} - {"none", "harmless"} == {"left"}


OLD_VIEW = support.load_view(apply_edits([]))


@pytest.fixture(scope="module")
def box() -> Iterator[Sandbox]:
    with Sandbox("pve-9", hostname="pve1") as node:
        node.put(support.PLACE, support.build(apply_edits([]))["pve1"])
        support.apply(node).expect(0)
        yield node


@pytest.fixture(scope="module")
def left_edits() -> list[Edit]:
    return [edit for edit in list_edits(OLD) if is_reported_as_left([edit])]


@pytest.mark.weekly
@pytest.mark.parametrize("depth", [1, 2, 3, 4])
@pytest.mark.parametrize("seed", range(5), ids="seed{}".format)
def test_the_scripts_leave_unchanged_what_diff_says(
    box: Sandbox, left_edits: list[Edit], seed: int, depth: int
) -> None:
    """An edit hides those below it, so each pair has edits of one depth, in a seeded order."""
    candidates = [edit for edit in left_edits if min(len(edit[0]), 4) == depth]
    random.Random(seed).shuffle(candidates)
    edits: list[Edit] = []
    for edit in candidates:
        if is_reported_as_left([*edits, edit]):
            edits.append(edit)
    assert edits
    box.put(support.PLACE, support.build(apply_edits(edits))["pve1"])
    run = support.check(box)
    assert (run.status, run.changes) == (0, 0), f"{edits}\n{run.stdout}"
