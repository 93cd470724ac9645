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

    condition: a pattern for the conditions that create it.
    causes: the keys of script messages, or TOPIC:KEY for those of the pvegen command.
    advice: a pattern. Its group `command` is typed on the last node, `step` is typed instead of the set-up, and `old`,
    `new` and `files` rename a node. Without groups it asks for a repair outside the nodes.
    is_recurring: whether it may be reported any number of times. Otherwise it must be reported, and is removed once.
    """

    condition: str
    causes: tuple[str, ...]
    advice: str
    is_recurring: bool = False


_SET_CLOCK = r'(?P<command>timedatectl set-ntp no; timedatectl set-time "[^"]+"; timedatectl set-ntp yes)'
_APPLY = r"(?P<step>(sh \S+|pvegen) apply( --(node|only) [\w-]+| --[a-z-]+)+)"
_NO_MIRROR = ("packages.answers_failed", "packages.no_lists")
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
    Obstacle("time.dead", ("health.time_failed",), "answer on UDP port 123"),
    Obstacle("packages.dead", _NO_MIRROR, "Check that the mirror is running"),
    Obstacle("packages.expired", ("packages.expired_do", *_NO_MIRROR), "Update the mirror"),
    Obstacle("filter.udp", ("join.links_blocked",), "UDP port 5405 .* Allow this traffic"),
    Obstacle("filter.ssh", ("path.ssh",), "Allow TCP port 22 "),
    Obstacle("filter.web", ("path.web",), "Allow TCP port 8006 "),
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
    return [obstacle for obstacle in OBSTACLES if spec.has(obstacle.condition)]


def find_named_obstacles(output: str, present: Sequence[Obstacle]) -> list[Obstacle]:
    """Returns those of the site's obstacles whose cause the output names."""
    return [obstacle for obstacle in present if any(_has_message(output, key) for key in obstacle.causes)]


def find_false_alarms(output: str, present: Sequence[Obstacle]) -> list[str]:
    """Returns the keys of the causes in the output that none of the site's obstacles explains."""
    known = {key for obstacle in OBSTACLES for key in obstacle.causes}
    explained = {key for obstacle in present for key in obstacle.causes}
    return [key for key in sorted(known - explained) if _has_message(output, key)]


def find_advice(output: str, obstacle: Obstacle) -> list[dict[str, str]]:
    """Returns the groups of each distinct match of the obstacle's advice, in order."""
    matches = [match.groupdict() for match in re.finditer(obstacle.advice, _unwrap(output))]
    return [groups for index, groups in enumerate(matches) if groups not in matches[:index]]


def _has_message(output: str, key: str) -> bool:
    if ":" in key:
        topic, name = key.split(":")
        return has_command_message(_unwrap(output), topic, name)
    return has_script_message(_unwrap(output), key)


def _unwrap(output: str) -> str:
    """Returns the output on one line, without the prompts between its pages."""
    return " ".join(re.sub(r"-- More\..*? --", " ", output).split())
