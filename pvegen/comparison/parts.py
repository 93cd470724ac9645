"""Finds which sections of built scripts have changed: node-specific code, optional modules or the shared library.

A script starts with its node-specific code; line 2 is `digest='CHECKSUM'`. The shared sections follow in this order,
each with a marker line:

    # INDEX                             the list of the following sections, since 0.14.0
    # CHAPTER admission CHECKSUM        an optional module (chapter); there can be many
    # RUNTIME 0.13.0 etcnet CHECKSUM    the shared library (runtime), with its version and network manager
    # HANDS CHECKSUM                    within the library: the functions that modify a node
    # INSPECT                           within the library: the read-only functions

Only these markers locate the sections, so other comments can be reworded freely. The comments that are searched for
below belong to released scripts, which never change.
"""

import hashlib
import re
from collections.abc import Mapping
from typing import NamedTuple

_DIGEST_LINE = re.compile(r"\Adigest='.*'$", re.MULTILINE)
# Each section of the shared code starts with a line of dashes.
_SECTION_START = re.compile(r"^(?=# -----)", re.MULTILINE)
_CHAPTER_MARKER = re.compile(r"^# CHAPTER (?P<name>\S+) \w+\n", re.MULTILINE)
_CHAPTER_OR_INDEX_MARKER = re.compile(r"^# (?:CHAPTER \S+ \w+|INDEX)$", re.MULTILINE)
_RUNTIME_MARKER = re.compile(r"^# RUNTIME (?P<variant>.*) \S+\n", re.MULTILINE)
_STATE_CHANGING_MARKER = re.compile(r"^# HANDS \w+\n", re.MULTILINE)
# Scripts of pvegen 0.3.0 have a comment instead of the marker.
_READ_ONLY_MARKER = re.compile(r"^# (?:INSPECT$|The eyes: )", re.MULTILINE)
# The runtime of pvegen 0.1.0 has no marker, and differs from script to script.
_RUNTIME_COMMENT_0_1 = "# The runtime: the same in every script."


class PartChanges(NamedTuple):
    """Which sections of the node scripts differ between two builds of the same description.

    - `old`, `new`: the version, network manager and checksum of the shared shell library (runtime). They are equal if
      it is unchanged. `old` is "" for pvegen 0.1.0.
    - `chapters`: the optional shell modules that are new or changed.
    - `node_parts`: the scripts whose node-specific code changed.
    """

    old: str
    new: str
    is_state_changing_code_changed: bool
    chapters: tuple[str, ...]
    node_parts: tuple[str, ...]

    @property
    def has_changes(self) -> bool:
        """Whether any section of the node scripts differs between the two builds."""
        return self.old != self.new or bool(self.chapters or self.node_parts)


def compare_script_parts(old_scripts: Mapping[str, str], new_scripts: Mapping[str, str]) -> PartChanges:
    """Compares two builds of one description, each given as {file name: text}. Missing old scripts are skipped."""
    old_runtime = new_runtime = _identify_shell_library_version(next(iter(new_scripts.values())))
    is_state_changing_code_changed = False
    chapters: set[str] = set()
    node_parts = []

    for name, new in new_scripts.items():
        old = old_scripts.get(name)
        if old is None or old == new:
            continue
        # A single script that is left from an earlier build is enough to count as a runtime change.
        if old_runtime == new_runtime:
            old_version, new_version = _identify_shell_library_version(old), _identify_shell_library_version(new)
            if old_version != new_version:
                old_runtime, new_runtime = old_version, new_version
        if not is_state_changing_code_changed:
            is_state_changing_code_changed = _extract_state_changing_code(old) != _extract_state_changing_code(new)
        for chapter, _text in _extract_optional_shell_modules(new) - _extract_optional_shell_modules(old):
            chapters.add(chapter)
        if _extract_node_specific_code(old) != _extract_node_specific_code(new):
            node_parts.append(name)

    return PartChanges(
        old_runtime, new_runtime, is_state_changing_code_changed, tuple(sorted(chapters)), tuple(node_parts)
    )


def _identify_shell_library_version(script: str) -> str:
    """Identifies the shared shell library in a script by its version, network manager and actual checksum.

    Returns "" if the script has no marker line for the library.
    """
    marker = _RUNTIME_MARKER.search(script)
    if not marker:
        return ""
    checksum = hashlib.sha256(script[marker.end() :].encode()).hexdigest()
    return f"{marker['variant']} {checksum}"


def _extract_state_changing_code(script: str) -> str:
    """Returns the shared shell code in a script that can modify a node.

    This is everything below the marker line `# HANDS`, except for the read-only section.
    """
    marker = _STATE_CHANGING_MARKER.search(script)
    if not marker:
        return ""
    first, *others = _SECTION_START.split(script[marker.end() :])
    return "".join([first, *(section for section in others if not _READ_ONLY_MARKER.search(section))])


def _extract_optional_shell_modules(script: str) -> set[tuple[str, str]]:
    """Returns (name, text) for each optional shell module (chapter) that a node script contains."""
    sections = ((_CHAPTER_MARKER.search(section), section) for section in _SECTION_START.split(script))
    return {(marker["name"], section[marker.end() :]) for marker, section in sections if marker}


def _extract_node_specific_code(script: str) -> str:
    """Returns the node-specific part of a script, without the checksum line."""
    marker = _RUNTIME_MARKER.search(script)
    head = script[: marker.start()] if marker else script.partition(_RUNTIME_COMMENT_0_1)[0]
    head = "".join(section for section in _SECTION_START.split(head) if not _CHAPTER_OR_INDEX_MARKER.search(section))
    return _DIGEST_LINE.sub("", head.partition("\n")[2])
