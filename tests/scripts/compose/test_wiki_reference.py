"""Runs the wiki's commands on one fresh node and the script on another. Only the listed differences may occur."""

from __future__ import annotations

import fnmatch
import re
import tomllib
from collections.abc import Iterable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import pytest
from sandbox import Sandbox, Tree, diff_trees, require_sandbox
from sandbox.wiki import list_failed_commands, type_commands

from scripts import support
from scripts.join_support import wait

pytestmark = pytest.mark.sandbox

KNOWN_DIFFERENCES = tomllib.loads((Path(__file__).parents[1] / "wiki-differences.toml").read_text("utf-8"))
PVEGEN_PATHS = (support.STATE, support.LOG, support.PLACE)
WIKI_UNITS = "syslogd ntpd rrdcached ksmtuned crond lxcfs cgmanager nfslock rpcbind corosync pve-cluster pve-manager"


@dataclass
class Nodes:
    """The files and the running state of both nodes, after setup and a reboot."""

    wiki: Tree
    ours: Tree
    wiki_running: dict[str, str]
    ours_running: dict[str, str]


@pytest.fixture(scope="module")
def nodes() -> Iterator[Nodes]:
    require_sandbox()
    with ExitStack() as stack:
        wiki, ours = (stack.enter_context(Sandbox("alt-p8", root_password="secret")) for _ in range(2))
        assert "cp /usr/share/doc/pve-manager/rrdcached.sysconfig" in list_failed_commands(type_commands(wiki))
        ours.put(support.PLACE, support.build(support.WIKI)["pve1"])
        support.apply(ours).expect(0)
        for box in (wiki, ours):
            box.reboot()
        # The node that was set up with the wiki's commands never reaches quorum.
        wait(ours, "grep -q '\"quorate\": 1' /etc/pve/.members")
        yield Nodes(wiki.changes(), ours.changes(), read_running_state(wiki), read_running_state(ours))


def read_running_state(box: Sandbox) -> dict[str, str]:
    """Returns the state after a reboot: addresses, ports, routes, units, effective SSH settings and the cluster."""

    def read_output(command: str) -> str:
        return box.run(command).stdout

    addresses = read_output("ip -o -4 addr")
    found = {
        "addresses": re.sub(r" brd \S+", "", addresses),
        "broadcast": " ".join(re.findall(r" brd (\S+)", addresses)),
        "routes": read_output("ip -4 route"),
        "ports": read_output("ls /sys/class/net/*/brif/"),
        "bridge": read_output("cat /sys/class/net/vmbr0/bridge/forward_delay /sys/class/net/vmbr0/bridge/stp_state"),
        "time zone": read_output("readlink -f /etc/localtime; cat /etc/timezone"),
        "names": read_output("getent ahosts pve1; getent hosts 10.0.0.251 10.0.0.252"),
        "sshd accepts": " ".join(sorted(re.findall(r"(?mi)^acceptenv (\S+)", read_output("sshd -T")))),
        "root login": "".join(re.findall(r"(?mi)^permitrootlogin (\S+)", read_output("sshd -T"))),
        "ssh sends": " ".join(sorted(re.findall(r"(?mi)^sendenv (\S+)", read_output("ssh -G pve2")))),
        "gateway": str(box.run("ping -c 1 -W 2 10.0.0.1").status),
        "cluster": read_output("grep -o '\"quorate\": [01]' /etc/pve/.members; cat /etc/pve/corosync.conf"),
    }
    names = [line.split(".service")[0] for line in read_output("systemctl list-unit-files --no-legend").splitlines()]
    for name in names:
        found[f"unit {name}"] = read_output(f"systemctl is-enabled {name}; systemctl is-active {name}").replace(
            "\n", " "
        )
    return found


def matches_any(name: str, patterns: Iterable[str]) -> bool:
    return any(fnmatch.fnmatchcase(name, pattern) for pattern in patterns)


@pytest.mark.weekly
def test_files_differ_from_the_wiki_node_only_as_listed(nodes: Nodes) -> None:
    """Every difference is in the list, and every entry of the list is a difference."""
    differences = {
        change.path: change.what
        for change in diff_trees(nodes.wiki, nodes.ours)
        if not change.path.startswith(PVEGEN_PATHS) and (change.after or change.before).kind != "directory"  # type: ignore[union-attr]
    }
    listed = {(entry["path"], entry["change"]) for entry in KNOWN_DIFFERENCES["file"]}
    surprises = [
        f"{what} {path}"
        for path, what in differences.items()
        if not any(fnmatch.fnmatchcase(path, pattern) and what == change for pattern, change in listed)
    ]
    assert surprises == []
    idle = [
        pattern
        for pattern, change in listed
        if not any(fnmatch.fnmatchcase(path, pattern) and what == change for path, what in differences.items())
    ]
    assert idle == [], "these do not differ any more"


def test_the_running_state_differs_from_the_wiki_node_only_as_listed(nodes: Nodes) -> None:
    names = {
        name
        for name in nodes.wiki_running.keys() | nodes.ours_running.keys()
        if nodes.wiki_running.get(name) != nodes.ours_running.get(name)
    }
    listed = [entry["name"] for entry in KNOWN_DIFFERENCES["running"]]
    assert [
        f"{n}: {nodes.wiki_running.get(n)!r} {nodes.ours_running.get(n)!r}" for n in names if not matches_any(n, listed)
    ] == []
    assert [pattern for pattern in listed if not any(fnmatch.fnmatchcase(name, pattern) for name in names)] == []


def test_every_unit_that_the_wiki_names_is_enabled_and_active(nodes: Nodes) -> None:
    for name in WIKI_UNITS.split():
        assert nodes.ours_running[f"unit {name}"] in ("enabled active ", "alias active "), name


def test_the_script_achieves_what_the_wiki_intends(nodes: Nodes) -> None:
    """Where the two nodes differ, the script's node has the state that the wiki page aims for."""
    ours = nodes.ours_running
    assert "LC_PVE_TICKET" in ours["sshd accepts"] and "LC_PVE_TICKET" in ours["ssh sends"]
    assert '"quorate": 1' in ours["cluster"] and "cluster_name: mypve" in ours["cluster"]
    assert ours["broadcast"] == "10.0.0.255" and ours["gateway"] == "0"


def test_every_listed_difference_has_a_reason() -> None:
    for entry in KNOWN_DIFFERENCES["file"] + KNOWN_DIFFERENCES["running"]:
        assert len(entry["reason"].split()) >= 2
