"""Parses corosync.conf: the cluster name, its members and their links."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import NamedTuple


class Member(NamedTuple):
    """A cluster member. `links` maps each link number to an address or host name."""

    name: str
    number: int
    votes: int
    links: dict[int, str]


@dataclass
class CorosyncConfig:
    """The content of corosync.conf. `priorities` is by link number; `device` is the host of the QDevice."""

    name: str = ""
    members: list[Member] = field(default_factory=list)
    priorities: dict[int, int] = field(default_factory=dict)
    coefficient: int | None = None
    device: str = ""


def parse_corosync_conf(lines: Sequence[str]) -> CorosyncConfig:
    """Parse the lines of corosync.conf, skipping any that are not understood."""
    found, sections = CorosyncConfig(), list[tuple[str, dict[str, str]]]()
    for line in lines:
        if line.endswith("{"):
            sections.append((line.removesuffix("{").strip(), {}))
        elif line.startswith("}") and sections:
            _store_corosync_section(found, *sections.pop())
        elif ":" in line and sections:
            key, _, value = line.partition(":")
            sections[-1][1][key.strip()] = value.strip()
    found.members.sort(key=lambda member: member.number)
    return found


def _store_corosync_section(found: CorosyncConfig, section: str, values: dict[str, str]) -> None:
    if section == "node":
        links = {number: values[key] for number in range(8) if (key := f"ring{number}_addr") in values}
        name = values.get("name", links.get(0, ""))
        found.members.append(
            Member(name, _parse_number(values, "nodeid", 0), _parse_number(values, "quorum_votes", 1), links)
        )
    elif section == "totem":
        found.name = values.get("cluster_name", "")
        if "token_coefficient" in values:
            found.coefficient = _parse_number(values, "token_coefficient", 0)
    elif section == "net":
        found.device = values.get("host", "")
    elif section == "interface" and "knet_link_priority" in values:
        link = _parse_number(values, "linknumber", _parse_number(values, "ringnumber", 0))
        found.priorities[link] = _parse_number(values, "knet_link_priority", 0)


def _parse_number(values: dict[str, str], key: str, default: int) -> int:
    text = values.get(key, "")
    return int(text) if text.isascii() and text.isdecimal() and len(text) < 10 else default
