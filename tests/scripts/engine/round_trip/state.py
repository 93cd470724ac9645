"""Reads the files and objects of nodes, and decides which differences the manual's "What stays" allows."""

from __future__ import annotations

import difflib
import re
import tomllib
from collections import defaultdict
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, NamedTuple

from sandbox import Sandbox, Tree, diff_trees
from sandbox.trees import Entry as TreeEntry

from scripts.nodes import Nodes

_RULES = tomllib.loads(Path(__file__).with_name("what_stays.toml").read_text("utf-8"))
STAYS: list[dict[str, Any]] = _RULES["stays"]


class Difference(NamedTuple):
    """An added line ("+..."), a removed line ("-..."), or a change of a path's type, mode or owner."""

    path: str
    line: str

    def __str__(self) -> str:
        return f"{self.path}: {self.line}"


def read_state(nodes: Nodes) -> dict[str, Tree]:
    """Returns each node's files, its copy of /etc/pve, the mocks' disks and packages, and its active units."""
    return {name: _read_node(box) for name, box in nodes.node.items()}


def list_differences(before: dict[str, Tree], after: dict[str, Tree]) -> list[Difference]:
    """Returns the differences between two results of read_state, each only once for all nodes."""
    found = []
    for name in before:
        for change in diff_trees(before[name], after[name]):
            found += [Difference(change.path, line) for line in _compare(change.before, change.after)]
    return filter_significant(list(dict.fromkeys(found)))


def filter_significant(differences: list[Difference]) -> list[Difference]:
    """Leaves out records and logs, and the lines that Proxmox VE has only reordered when it rewrote a file."""
    signs = defaultdict(set)
    for difference in differences:
        signs[_sort_words(difference)].add(difference.line[0])
    changed = [difference for difference in differences if signs[_sort_words(difference)] != {"+", "-"}]
    return [difference for difference in changed if not _matches(difference, _RULES["ignored"])]


def filter_unexplained(differences: list[Difference], keys: set[str]) -> list[Difference]:
    """Returns the differences that no row of "What stays" allows after these keys were deleted."""
    allowed = [pattern for rule in STAYS if keys.intersection(rule["keys"]) for pattern in rule["differences"]]
    return [difference for difference in differences if not _matches(difference, allowed)]


def _sort_words(difference: Difference) -> Difference:
    if not fnmatchcase(difference.path, "/etc/pve/*.cfg"):
        return difference
    words = sorted(re.findall(r"[^\s,:]+", difference.line[1:]))
    return Difference(difference.path, " ".join(words))


def _read_node(box: Sandbox) -> Tree:
    # changes() lacks the files that are as installed, so it cannot show what a changed one contained.
    files = box.changes() | box.tree("/etc", "/etc/pve", "/boot", "/mnt", "/var/lib/standin", "/run/kernel")
    # The mock of systemd appends each new state to the unit's file.
    units = box.tree("/run/standin/units")
    active = [Path(path).name for path, unit in sorted(units.items()) if re.search(r"(?m)^active .*\n\Z", unit.text)]
    return files | {"active units": TreeEntry("list", 0, 0, 0, "\n".join(active))}


def _compare(before: TreeEntry | None, after: TreeEntry | None) -> Iterator[str]:
    if _describe(before) != _describe(after):
        yield f"{_describe(before)} -> {_describe(after)}"
    old, new = (entry.text.splitlines() if entry else [] for entry in (before, after))
    for line in list(difflib.unified_diff(old, new, n=0, lineterm=""))[2:]:
        if not line.startswith("@") and line[1:].strip():
            yield line


def _describe(entry: TreeEntry | None) -> str:
    return f"{entry.kind} {entry.mode:o} {entry.uid}:{entry.gid}" if entry and entry.kind != "gone" else "absent"


def _matches(difference: Difference, patterns: list[str]) -> bool:
    return any(fnmatchcase(text, pattern) for pattern in patterns for text in (difference.path, str(difference)))
