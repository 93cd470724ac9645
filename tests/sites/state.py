"""Reads the effect of a set-up from the nodes, without any code of pvegen."""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager

from sandbox import Sandbox

from .description import CLUSTER, DNS_SERVER, DOMAIN, GATEWAY, PACKAGE, TIMEZONE, get_mtu, get_time_server
from .existing import COROSYNC_CONF, COROSYNC_OPTIONS
from .rules import NodeState
from .site import GUEST, Site
from .spec import SiteSpec

CONFIGURATION = ("/etc/", "/usr/", "/boot/", "/var/lib/dpkg/status")
TIME_FILES = "/etc/chrony/chrony.conf /etc/chrony.conf /etc/ntpd.conf /etc/systemd/timesyncd.conf"
COROSYNC_VIEW = "/run/standin/corosync.json"


def read_states(site: Site) -> dict[str, NodeState]:
    """Returns the states of the running nodes."""
    return {name: _read_state(node, _build_job_tests(site.spec, name)) for name, node in site.running.items()}


def list_final_faults(site: Site) -> dict[str, list[str]]:
    """Returns {node: the effects that it lacks}, of those that also depend on other nodes or on manual tasks."""
    return {name: _list_failures(node, _build_final_tests(site.spec, name)) for name, node in site.running.items()}


def _list_failures(node: Sandbox, tests: Mapping[str, str]) -> list[str]:
    script = "".join(f"{{ {command}; }} >/dev/null || echo '{part}'\n" for part, command in tests.items())
    return node.run(script).check().stdout.splitlines()


def _read_state(node: Sandbox, tests: Mapping[str, str]) -> NodeState:
    configuration: dict[str, object] = {
        path: (entry.content, entry.mode) for path, entry in node.changes().items() if path.startswith(CONFIGURATION)
    }
    configuration["routes"] = node.run(["ip", "-4", "route"]).check().stdout
    return NodeState(
        configuration,
        missing=_list_failures(node, tests),
        is_member=node.exists("/etc/corosync/authkey"),
        has_quorum=_has_quorum(node),
        has_guest=node.exists(GUEST),
    )


def _build_job_tests(spec: SiteSpec, name: str) -> dict[str, str]:
    """Returns {part of the job: a command that succeeds if it is in effect on this node}."""
    tests = {
        "host name": f'[ "$(uname -n | cut -d . -f 1)" = {name} ]',
        "time zone": f'[ "$(date +%z)" = "$(TZ={TIMEZONE} date +%z)" ]',
        "web interface": "ss -H -t -l -n sport = 8006 | grep .",
    }
    for other, address in spec.addresses.items():
        tests[f"name of {other}"] = f"getent -s files ahostsv4 {other}.{DOMAIN} | grep -w -F {address}"
    if spec["network"] != "kept":
        tests["bridge"] = f"ip address show vmbr0 up | grep -F {spec.addresses[name]}/24"
        tests["MTU"] = f"ip link show master vmbr0 | grep -w 'mtu {get_mtu(spec)}'"
    if spec.link_addresses:
        tests["link address"] = f"ip address show up | grep -F {spec.link_addresses[name]}/"
    if spec["gateway"] != "none":
        tests["default route"] = f"ip route show default | grep -w -F {GATEWAY}"
    if spec.has("dns.(server|dead)"):
        tests["DNS server"] = f"grep -x 'nameserver {DNS_SERVER}' /etc/resolv.conf"
    if get_time_server(spec) == spec.addresses[name]:
        tests["time service"] = f"grep -q '^local ' {TIME_FILES}"
    elif server := get_time_server(spec):
        tests["time server"] = f"grep -q -w -E '^(server |NTP=){server}' {TIME_FILES}"
    if spec["packages"] != "none":
        tests["package"] = f"dpkg-query -W -f '${{db:Status-Status}}' {PACKAGE} | grep -x installed"
    if spec["nodes"] != "1":
        tests["membership"] = f'grep -F \'"name": "{CLUSTER}"\' /etc/pve/.members'
    return tests


def _build_final_tests(spec: SiteSpec, name: str) -> dict[str, str]:
    """Works like _build_job_tests, for the end of the set-up."""
    tests = {}
    for other, address in spec.addresses.items():
        if other != name:
            login = f"ssh -n -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null {address}"
            tests[f"login to {other}"] = f"{login} true"
    if spec["nodes"] != "1":
        tests["working links"] = "corosync-cmapctl -m stats | grep 'connected.* = 0'; [ $? = 1 ]"
    if spec.link_addresses:
        tests["link"] = f"grep -w -F {spec.link_addresses[name]} {COROSYNC_CONF}"
    if spec.has("corosync.(two-node|tie-breaker)"):
        tests["safe quorum options"] = f"! grep -E '(two_node|last_man_standing): 1' {COROSYNC_CONF}"
    elif spec.has("corosync.tuned"):
        for lines in COROSYNC_OPTIONS["tuned"].values():
            tests |= {line: f"grep -F '{line}' {COROSYNC_CONF}" for line in lines}
    if spec.has("dns.(server|dead)"):
        tests["first DNS server"] = f"grep -m 1 '^nameserver' /etc/resolv.conf | grep -w -F {DNS_SERVER}"
    if spec.has("dpkg.interrupted"):
        tests["finished packages"] = "! dpkg-query -W -f '${db:Status-Status}\\n' | grep -x unpacked"
    if spec.has("time.node") and (server := get_time_server(spec)) != spec.addresses[name]:
        tests[f"time from {server}"] = f"chronyc -c -n tracking | grep -F ,{server},"
    return tests


def _has_quorum(node: Sandbox) -> bool:
    """Asks the mock of corosync. An open file in /etc/pve would keep pmxcfs from restarting."""
    try:
        view = json.loads(node.read(COROSYNC_VIEW))
    except FileNotFoundError:
        return False
    return bool(view["quorate"]) and node.exists(f"/proc/{view['pid']}")


@contextmanager
def watch_quorum(site: Site) -> Iterator[dict[str, float]]:
    """Provides {node: the longest time in the block, in seconds, for which it has lost quorum}."""
    longest: dict[str, float] = {}
    last_seen: dict[str, float] = {}
    ended = threading.Event()

    def watch() -> None:
        while not ended.wait(0.5):
            for name, node in site.running.items():
                if _has_quorum(node):
                    last_seen[name] = time.monotonic()
                elif name in last_seen:
                    longest[name] = max(longest.get(name, 0), time.monotonic() - last_seen[name])

    thread = threading.Thread(target=watch)
    thread.start()
    try:
        yield longest
    finally:
        ended.set()
        thread.join()
