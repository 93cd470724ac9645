"""The conditions that need the administrator: the messages that name each one, and the advice that removes it."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from helpers.messages import has_command_message, has_script_message

from .spec import SiteSpec


@dataclass(frozen=True)
class Obstacle:
    """An obstacle stays until the output has one of its `causes`, and a match of its `advice`.

    condition: patterns for the conditions that create it, which must all match. The first one is its name.
    causes: the keys of script messages, or TOPIC:KEY for those of the pvegen command.
    advice: a pattern for the output without its margins. Its groups say what to do:
        `step` is typed instead of the set-up;
        `command` is typed, after `lines` are added to the file `path`, or its `line` is deleted;
        `on_members` is then typed on one member at a time;
        `old`, `new` and `files` rename a node.
        Without groups it asks for `Site.repair`.
    effects: the keys of further messages that are true while it stays, but do not name the cause.
    place: the nodes on which its commands are typed: "first", "last", "edited" or "all".
    is_recurring: whether it may be reported any number of times. Otherwise it must be reported, and is removed once.
    """

    condition: str
    causes: tuple[str, ...]
    advice: str
    effects: tuple[str, ...] = ()
    place: str = "last"
    is_recurring: bool = False

    @property
    def name(self) -> str:
        return self.condition.split()[0]


_SET_CLOCK = r'(?P<command>timedatectl set-ntp no; timedatectl set-time "[^"]+"; timedatectl set-ntp yes)'
_APPLY = r"(?P<step>(sh \S+|pvegen) apply( --(node|only) [\w-]+| --[a-z-]+)+)"
_NO_MIRROR = ("packages.answers_failed", "packages.no_lists")
_DEAD_LINK = ("join.links_blocked", "join.link_blocked", "links.work_failed")
_ALLOW_LINK = r"UDP port 540\d .*\n.*Allow this traffic|or allow its traffic|UDP ports 5405-5412 are open"
_DELETE_LINE = r"(?P<path>/etc/\S+):(?P<line>\d+): ?"
OBSTACLES = (
    Obstacle("member.off", ("quorum.missing",), "Start the members that are off"),
    Obstacle("member.off", ("run:unreachable",), f"apply the other nodes: {_APPLY}", is_recurring=True),
    Obstacle(
        "member.clone", ("join.copy", "run:clone"), r"(?P<command>rm -f /etc/machine-id .*? systemctl restart \w+)"
    ),
    Obstacle(
        "names.installer",
        ("need.host_other",),
        r"replace the host name (?P<old>\S+) with (?P<new>\S+) in (?P<files>.*?), and reboot",
    ),
    Obstacle("gateway.absent", ("net.gateway_failed", "net.gateway_silent"), "Check the cable"),
    Obstacle("dns.dead", ("net.nameserver_responds_failed",), "Start the server"),
    Obstacle("time.none nodes.[23] target.(pve-[789]|alt-p(9|1.))", ("health.time_failed",), r"in \[time\] servers"),
    Obstacle("time.dead", ("health.time_failed",), "answer on UDP port 123"),
    Obstacle(
        "time.inaccurate",
        ("health.time_distance",),
        r"accept it: (?P<command>.* restart \w+)",
        effects=("health.time_failed",),
        place="all",
    ),
    Obstacle("packages.dead", _NO_MIRROR, "Check that the mirror is running"),
    Obstacle("packages.expired", ("packages.expired_do", *_NO_MIRROR), "Update the mirror"),
    Obstacle("packages.silent", _NO_MIRROR, "Check that the mirror is running"),
    Obstacle("packages.environment-proxy", ("packages.environment_proxy_do",), "add http_proxy = ", _NO_MIRROR),
    Obstacle("dpkg.interrupted", ("packages.interrupted",), "run: (?P<command>dpkg --configure -a;.* install)"),
    Obstacle("filter.udp", _DEAD_LINK, _ALLOW_LINK),
    Obstacle(
        "filter.ssh",
        ("path.ssh", "path.refused", "join.refused_do", "join.member_login"),
        "Allow TCP port 22 ",
        ("ssh.reaches_failed", "join.silent"),
    ),
    Obstacle("filter.web", ("path.web", "path.refused_do"), "Allow TCP port 8006 ", ("api.silent",)),
    Obstacle("filter.ntp", ("health.time_failed",), "answer on UDP port 123"),
    Obstacle("cable.filtered", _DEAD_LINK, _ALLOW_LINK),
    Obstacle(
        "cable.unplugged", ("net.carrier_failed", "join.link_down", "links.work_failed"), "Check the cable", _DEAD_LINK
    ),
    Obstacle(
        "corosync.(two-node|tie-breaker)",
        ("join.quorum_options",),
        r"run on \S+:\n(?P<command>cp (.*\n)+?mv .*)(\nThen, on one online member at a time: (?P<on_members>.*))?",
        place="first",
    ),
    Obstacle(
        "sshd.(allow-users|no-root) nodes.[23]",
        ("ssh.root_let_in_failed",),
        r"root, to (?P<path>\S+), .* or at its end, then run (?P<command>.*):\n(?P<lines>Match .*(\n[A-Z]\w+ [\w./ -]+$)+)",
        place="edited",
    ),
    Obstacle("sshd.(other-port|loopback) nodes.[23]", ("ssh.port",), r"run:\n(?P<command>sed .*\n.*)", place="edited"),
    # sshd was restarted before the node had its new address.
    Obstacle(
        "sshd.loopback network.moved edited.last",
        ("path.refused", "join.member_login"),
        r"If not, run there: (?P<command>systemctl restart \w+)",
        effects=("ssh.reaches_failed",),
        is_recurring=True,
    ),
    Obstacle(
        "resolver.prepended",
        ("net.nameservers_first_failed",),
        rf"{_DELETE_LINE}name_servers.*\n.*Remove the server from the lines found, and run: (?P<command>resolvconf -u)",
        place="edited",
    ),
    Obstacle("resolver.generated", ("net.resolver_generated",), "Set the same servers in that program"),
    Obstacle(
        "chrony.(deny|no-port|loopback) edited.first",
        ("health.time_not_served",),
        rf"{_DELETE_LINE}.* Delete these lines, and run: (?P<command>.*)",
        effects=("health.time_failed",),
        place="first",
    ),
    Obstacle("mtu.jumbo-dropped", ("health.mtu_failed",), "Allow this MTU"),
    Obstacle("mtu.tunnel", ("health.mtu_failed",), "Allow this MTU"),
    Obstacle("clock.ahead", ("join.clock", "peers.clock_failed"), _SET_CLOCK),
    Obstacle("clock.reset", ("need.clock_failed", "join.clock", "peers.clock_failed"), _SET_CLOCK),
    Obstacle(
        "packages.by-.*|network.moved",
        _NO_MIRROR,
        f"first run: {_APPLY}",
        is_recurring=True,
    ),
)


def list_obstacles(spec: SiteSpec) -> list[Obstacle]:
    return [obstacle for obstacle in OBSTACLES if spec.has(*obstacle.condition.split())]


def find_named_obstacles(output: str, present: Sequence[Obstacle]) -> list[Obstacle]:
    """Returns those of the site's obstacles whose cause the output names."""
    return [obstacle for obstacle in present if any(has_message(output, key) for key in obstacle.causes)]


def find_advice(output: str, obstacle: Obstacle) -> list[dict[str, str]]:
    """Returns the groups of each distinct match of the obstacle's advice, in order."""
    matches = [match.groupdict("") for match in re.finditer(obstacle.advice, _remove_margins(output), re.M)]
    return [groups for index, groups in enumerate(matches) if groups not in matches[:index]]


def has_message(output: str, key: str) -> bool:
    """Returns whether the output has the message. Its placeholders match only within a line."""
    if ":" in key:
        topic, name = key.split(":")
        return has_command_message(output, topic, name)
    return has_script_message(output, key)


def _remove_margins(output: str) -> str:
    """Returns the output without indentation, and without the prompts between its pages."""
    lines = re.sub(r"-- More\..*? --", "", output).splitlines()
    return "\n".join(line.strip() for line in lines)
