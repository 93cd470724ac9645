"""What was copied into a description: another language, settings of an interface, commands, marks before each line."""

from __future__ import annotations

import ipaddress
import re

from pvegen.describe.document.source import Place, Source
from pvegen.describe.model.lookup import find_tables_with_key
from pvegen.diagnostic import Diagnostic, VerbatimText

# A longer line is not looked at.
_LONGEST = 1000
_TOML = re.compile(r"""\s*(?:\[{1,2}[\w.-]+\]{1,2}\s*(?:#.*)?$|["\w.-]+\s*=)""")
_YAML = re.compile(r"\s*(?:- +)?[\w-]+:(?: |$)|\s*- |---")
# What stands before each line of a numbered listing, a quoted mail or a console.
_MARK = re.compile(r"\s*(?:\d+(?:[:.|]|\s|$)\s?|[>|+](?:\s|$))")
_STANZA = re.compile(r"\s*(?:auto|allow-[\w-]+|iface)\s+(\S+).*")
_OPTION = re.compile(r"\s*([a-z][\w-]*)\s+([^\s=:].*)")
_VARIABLE = re.compile(r"\s*([A-Z][A-Z0-9_]+)=(.*)")
# A prompt, a word that begins a command where no key has that name, or a variable that is set.
_COMMAND = re.compile(
    r"""
    \s*(?:
        (?:\[?[\w.-]+@[^\s\]]+\]?\s*[#$]|[$%])\s+\S.*
        | (?:then|else|fi|do|done|esac|exit|reboot)\b\s*;?
        | [A-Z_][A-Z0-9_]*=.*
        | ip\s+(?:-\S+\s+)*(?:a|addr|address|l|link|r|route|n|neigh)\b.*
        | (?:\.|alias|apt|apt-cache|apt-get|awk|bash|brctl|case|cat|cd|chmod|chown|cp|curl|dnf|dpkg|echo|exit|export|for
          |git|grep|hostnamectl|if|ifconfig|ifdown|ifup|journalctl|ln|ls|mkdir|modprobe|mount|mv|nano|pct|printf|pveceph|pvecm
          |pvegen|pvenode|pvesh|pvesm|pveum|python3|qm|rm|rpm|rsync|scp|sed|service|set|sh|source|ssh|ssh-copy-id
          |ssh-keygen|su|sudo|sysctl|systemctl|tee|timedatectl|touch|umount|unset|vi|vim|wget|while|yum|zfs|zpool
          )\s+(?![=:]).+
    )""",
    re.VERBOSE,
)
_COMMENT = re.compile(r"\s*(?://+|--(?!-)|;+|/?\*+/?|<!--|(?i:rem)\s)\s*(.*?)\s*(?:\*/|-->)?\s*")
_HEADER = re.compile(r"\s*\[{1,2}([\w.-]+)\]{1,2}\s*(?:#.*)?")
# What the settings of an interface call a description's keys; the name of an interface itself is "iface".
_KEYS = {
    "nic": ("bridge-ports", "host", "iface"), "address": ("address", "ipaddr"), "gateway": ("gateway",),
}  # fmt: skip
_MASKS = ("netmask", "prefix")
# What else the files of an interface say.
_OTHERS = ("type", "device", "bootproto", "onboot", "disabled", "hwaddr", "vid", "config-ipv4", "nm-controlled", "name")


def detect_foreign_format(text: str) -> str | None:
    """What a text is that has no line of TOML; None where it has one, or may be anything."""
    if text.startswith("#!") and not re.search(r"(?m)^\[+(cluster|network|node)\b", text):
        return "a script"
    lines = [line for line in text.split("\n") if line.strip() and not line.lstrip().startswith("#")]
    if not lines or any(_TOML.match(line) for line in lines):
        return None
    if lines[0].lstrip()[0] in "{<":
        return "JSON" if lines[0].lstrip()[0] == "{" else "XML"
    return "YAML" if len(lines) > 1 and all(_YAML.match(line) for line in lines) else None


def diagnose_line_prefixes(source: Source) -> Diagnostic | None:
    """The mistake of a text with a number, or the mark of a quotation, before each line."""
    lines = [line for line in source.lines if line.strip()]
    if len(lines) < 3 or not all(map(_MARK.match, lines)):
        return None
    row = source.lines.index(lines[0])
    found = _MARK.match(lines[0])
    assert found is not None
    place = Place(row + 1, 1, row + 1, found.end() + 1)
    return Diagnostic("PVE048", source, place=place, facts={"mark": found[0].strip()})


def strip_line_prefixes(lines: list[str]) -> dict[int, str]:
    """The rows of such a text, and their lines without the marks."""
    return {row: line[found.end() :] for row, line in enumerate(lines) if (found := _MARK.match(line))}


def diagnose_pasted_interface(source: Source, place: Place) -> Diagnostic | None:
    """The mistake of settings of a network interface, as Debian's or etcnet's files have them."""
    rows = _find_interface_block(source.lines, place.line - 1)
    if not rows:
        return None
    if _VARIABLE.fullmatch(source.lines[rows[0]]) and not _are_interface_variables(
        source.lines[rows[0] : rows[-1] + 1]
    ):
        return None
    stated = _translate_interface_settings(source.lines[rows[0] : rows[-1] + 1])
    lines = [f'{name} = "{value}"' for name, value in stated.items()] or ['nic = "eth0"', 'address = "10.0.0.251/24"']
    first, last = rows[0], rows[-1]
    place = Place(first + 1, 1, first + 1, len(source.lines[first].rstrip()) + 1)
    facts = {"lines": VerbatimText("\n".join(lines)), "first": first + 1, "last": last + 1}
    return Diagnostic("PVE047", source, place=place, facts=facts)


def _are_interface_variables(lines: list[str]) -> bool:
    """Whether variables are an interface's, and not just any."""
    known = {*_MASKS, *_OTHERS, *(name for names in _KEYS.values() for name in names)}
    names = (found[1].lower().replace("_", "-") for line in lines if (found := _VARIABLE.fullmatch(line)))
    return any(name in known for name in names)


def diagnose_pasted_commands(source: Source, place: Place) -> Diagnostic | None:
    """The mistake of lines for a shell."""
    row = place.line - 1
    line = source.lines[row]
    if len(line) > _LONGEST or not _COMMAND.fullmatch(line) or _is_description_key_line(line):
        return None
    place = Place(row + 1, len(line) - len(line.lstrip()) + 1, row + 1, len(line.rstrip()) + 1)
    last = find_last_command_row(source.lines, row)
    return Diagnostic("PVE051", source, place=place, facts={"last": last + 1})


def find_last_command_row(lines: list[str], row: int) -> int:
    """The last row of commands that begin in one."""
    while (
        row + 1 < len(lines)
        and _COMMAND.fullmatch(lines[row + 1][:_LONGEST])
        and not _is_description_key_line(lines[row + 1])
    ):
        row += 1
    return row


def _is_description_key_line(line: str) -> bool:
    """Whether a line states a key of a description, be it without a blank or without quotes."""
    return bool(find_tables_with_key(line.partition("=")[0].strip()))


def diagnose_foreign_comment(source: Source, place: Place) -> Diagnostic | None:
    """The mistake of a line that is a comment in another language."""
    line = source.lines[place.line - 1]
    found = _COMMENT.fullmatch(line[:_LONGEST])
    if found is None:
        return None
    place = Place(place.line, len(line) - len(line.lstrip()) + 1, place.line, len(line.rstrip()) + 1)
    return Diagnostic("PVE052", source, place=place, facts={"right": f"# {found[1]}".rstrip()})


def translate_pasted_interface(lines: list[str], row: int) -> tuple[list[int], list[str]]:
    """The rows of such settings from one on, and the keys that they stand for in the table that they are in."""
    rows = _find_interface_block(lines, row)
    headers = [(number, found[1]) for number, line in enumerate(lines) if (found := _HEADER.fullmatch(line))]
    above = [(number, name) for number, name in headers if number < row]
    below = next((number for number, _ in headers if number > row), len(lines))
    start, name = above[-1] if above else (0, "")
    keys = {"network": ("nic", "gateway"), "node": ("nic", "address")}.get(name, ())
    there = {line.split("=")[0].strip() for line in lines[start:below] if "=" in line}
    return rows, [key for key in keys if key not in there]


def _find_interface_block(lines: list[str], row: int) -> list[int]:
    """The rows of settings that begin in one; none where they do not."""
    if _VARIABLE.fullmatch(lines[row]):
        kinds: tuple[re.Pattern[str], ...] = (_VARIABLE,)
    elif _STANZA.fullmatch(lines[row]):
        kinds = (_STANZA, _OPTION)
    else:
        return []
    last = row
    for number in range(row + 1, len(lines)):
        if any(kind.fullmatch(lines[number]) for kind in kinds):
            last = number
        elif lines[number].strip():
            break
    return list(range(row, last + 1))


def _translate_interface_settings(lines: list[str]) -> dict[str, str]:
    """The description's keys for what such settings say, as far as they are sound."""
    said: dict[str, str] = {}
    for line in lines:
        if stanza := _STANZA.fullmatch(line):
            said.setdefault("iface", stanza[1]) if stanza[1] != "lo" else None
        elif option := _VARIABLE.fullmatch(line) or _OPTION.fullmatch(line):
            said[option[1].lower().replace("_", "-")] = option[2].partition("#")[0].strip(" \t\"'")
    found = {}
    for key, names in _KEYS.items():
        value = next((said[name].split()[0] for name in names if said.get(name)), "")
        if key == "address" and value and "/" not in value:
            value += f"/{next((said[mask] for mask in _MASKS if said.get(mask)), 24)}"
        if key == "address" and value:
            try:
                value = ipaddress.ip_interface(value).with_prefixlen
            except ValueError:
                value = ""
        if re.fullmatch(r"[\w.:/-]+", value, re.ASCII) and not value.startswith("vmbr"):
            found[key] = value
    return found
