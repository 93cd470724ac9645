"""Which parts of built scripts are others now: the nodes' own, chapters, the runtime, and in it what changes nodes."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from pvegen.shell.render import RenderedScript

_RUNTIME = re.compile(r"^# RUNTIME (.*) \S+\n", re.MULTILINE)
# Up to pvegen 0.1.0 it had no digest, and was another in each script.
_EARLIER = "# The runtime: the same in every script."
_DIGEST = re.compile(r"\Adigest='.*'$", re.MULTILINE)
# What scripts share is in sections, each below a line of dashes.
_SECTION = re.compile(r"^(?=# -----)", re.MULTILINE)
_CHAPTER = re.compile(r"^# CHAPTER (\S+) \w+\n", re.MULTILINE)
_HANDS = re.compile(r"^# HANDS \w+\n", re.MULTILINE)
_EYES = "\n# The eyes: "


class PartChanges(NamedTuple):
    """What is another than in a folder that was built.

    old, new: the runtime's version, manager and digest, the same where it is the same, old "" where it had none; hands:
    whether in it more has changed than what looks and speaks; chapters: the names of those that are others or new; own:
    the scripts whose own part is made otherwise of the very same cluster.
    """

    old: str
    new: str
    hands: bool
    chapters: tuple[str, ...]
    own: tuple[str, ...]


def compare_script_parts(place: Path, scripts: list[RenderedScript]) -> PartChanges:
    """What changed from the scripts in a folder to those that are made of the same cluster now."""
    made = {f"{script.node}.sh": script.text for script in scripts}
    # What is as it was made needs no look at its parts.
    built = {name: text for name, text in _read_built_scripts(place, list(made)) if text != made[name]}
    first = next(iter(made.values()))
    now, hands = _identify_runtime(first), _extract_state_changing_code(first)
    # One that was left behind by an earlier build counts.
    old = next((one for one in map(_identify_runtime, built.values()) if one != now), now)
    chapters = {name for file in built for name, _ in _extract_chapters(made[file]) - _extract_chapters(built[file])}
    return PartChanges(
        old,
        now,
        any(_extract_state_changing_code(text) != hands for text in built.values()),
        tuple(sorted(chapters)),
        tuple(name for name, text in built.items() if _extract_node_part(text) != _extract_node_part(made[name])),
    )


def _read_built_scripts(place: Path, names: list[str]) -> Iterator[tuple[str, str]]:
    """The scripts that are there, by name."""
    for name in names:
        try:
            yield name, (place / name).read_text("utf-8", errors="replace")
        except OSError:
            continue


def _identify_runtime(text: str) -> str:
    """Which runtime a script has, by what stands in it."""
    found = _RUNTIME.search(text)
    return f"{found[1]} {hashlib.sha256(text[found.end() :].encode()).hexdigest()}" if found else ""


def _extract_state_changing_code(text: str) -> str:
    """All of a script's runtime that can change a node: what is below the line HANDS, but for the eyes."""
    found = _HANDS.search(text)
    if not found:
        return ""
    left, is_eyes = "", False
    for section in _SECTION.split(text[found.end() :]):
        # Below the line of dashes that ends what they are called.
        if not is_eyes and _EYES not in section:
            left += section
        is_eyes = _EYES in section
    return left


def _extract_chapters(text: str) -> set[tuple[str, str]]:
    """The names and texts of a script's chapters."""
    found = ((_CHAPTER.search(section), section) for section in _SECTION.split(text))
    return {(name[1], section[name.end() :]) for name, section in found if name}


def _extract_node_part(text: str) -> str:
    """A script's own part, without the digest of the whole."""
    found = _RUNTIME.search(text)
    own = text[: found.start()] if found else text.partition(_EARLIER)[0]
    own = "".join(section for section in _SECTION.split(own) if not _CHAPTER.search(section))
    return _DIGEST.sub("", own.partition("\n")[2])
