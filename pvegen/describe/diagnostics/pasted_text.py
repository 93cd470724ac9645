"""Detects pasted text that is not TOML: other formats, interface configuration, commands and line prefixes.

A row is a line's index. A `Place` is (line, column, end line, end column), counted from 1; `place` is that of the
parser's error.
"""

import ipaddress
import re

from pvegen.describe.model.lookup import find_tables_with_key
from pvegen.document.source import Place, Source
from pvegen.messages.diagnostic import Diagnostic, VerbatimText

# Longer lines are not examined.
_LONGEST = 1000
# A header such as `[cluster]`, or the start of `name = ...`.
_TOML = re.compile(r"""\s*(?:\[{1,2}[\w.-]+\]{1,2}\s*(?:#.*)?$|["\w.-]+\s*=)""")
_YAML = re.compile(r"\s*(?:- +)?[\w-]+:(?: |$)|\s*- |---")  # `name: pve1`, `- item` or `---`
# The line prefix of a numbered listing, a quoted mail or a console.
# Examples are "12: ", "> " and "| ".
_LINE_PREFIX = re.compile(r"\s*(?:\d+(?:[:.|]|\s|$)\s?|[>|+](?:\s|$))")
_STANZA = re.compile(r"\s*(?:auto|allow-[\w-]+|iface)\s+(\S+).*")  # `auto vmbr0` or `iface vmbr0 inet static`
_OPTION = re.compile(r"\s*([a-z][\w-]*)\s+([^\s=:].*)")  # `bridge-ports eno1`
_VARIABLE = re.compile(r"\s*([A-Z][A-Z0-9_]+)=(.*)")  # `BOOTPROTO=static`
# A shell prompt, a command name that is not also a key, or a variable assignment.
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
# `// text`, `-- text`, `; text`, `/* text */`, `<!-- text -->` or `REM text`. The group is the text.
_COMMENT = re.compile(r"\s*(?://+|--(?!-)|;+|/?\*+/?|<!--|(?i:rem)\s)\s*(.*?)\s*(?:\*/|-->)?\s*")
_HEADER = re.compile(r"\s*\[{1,2}([\w.-]+)\]{1,2}\s*(?:#.*)?")
# Maps description keys to their names in interface configuration files. "iface" is the interface name.
_KEYS = {
    "nic": ("bridge-ports", "host", "iface"), "address": ("address", "ipaddr"), "gateway": ("gateway",),
}  # fmt: skip
_MASKS = ("netmask", "prefix")
# Other settings that occur in interface configuration files.
_OTHERS = ("type", "device", "bootproto", "onboot", "disabled", "hwaddr", "vid", "config-ipv4", "nm-controlled", "name")


def detect_foreign_format(text: str) -> str | None:
    """Return the name of the format of a text that is not TOML at all, such as "YAML", or None if unsure."""
    if text.startswith("#!") and not re.search(r"(?m)^\[+(cluster|network|node)\b", text):
        return "a script"
    lines = [line for line in text.split("\n") if line.strip() and not line.lstrip().startswith("#")]
    if not lines or any(_TOML.match(line) for line in lines):
        return None
    if lines[0].lstrip()[0] in "{<":
        return "JSON" if lines[0].lstrip()[0] == "{" else "XML"
    return "YAML" if len(lines) > 1 and all(_YAML.match(line) for line in lines) else None


def diagnose_pasted_line_prefixes(source: Source) -> Diagnostic | None:
    """Return an error if every line of a pasted text starts with a line number or a quote mark."""
    lines = [line for line in source.lines if line.strip()]
    if len(lines) < 3 or not all(map(_LINE_PREFIX.match, lines)):
        return None
    row = source.lines.index(lines[0])
    prefix = _LINE_PREFIX.match(lines[0])
    assert prefix is not None
    place = Place(row + 1, 1, row + 1, prefix.end() + 1)
    return Diagnostic("pasted_line_prefixes", source, place=place, facts={"mark": prefix[0].strip()})


def strip_line_prefixes(lines: list[str]) -> dict[int, str]:
    """Return {line index: text without the prefix} for pasted lines that start with a line number or a quote mark."""
    return {row: line[prefix.end() :] for row, line in enumerate(lines) if (prefix := _LINE_PREFIX.match(line))}


def diagnose_pasted_interface(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if `place` starts an interface configuration in ifupdown or etcnet syntax."""
    rows = _find_interface_block(source.lines, place.line - 1)
    if not rows:
        return None
    first, last = rows[0], rows[-1]
    block = source.lines[first : last + 1]
    if _VARIABLE.fullmatch(block[0]) and not _has_interface_config_variables(block):
        return None

    lines = [f'{name} = "{value}"' for name, value in _translate_interface_settings(block).items()]
    lines = lines or ['nic = "eth0"', 'address = "10.0.0.251/24"']
    place = Place(first + 1, 1, first + 1, len(source.lines[first].rstrip()) + 1)
    facts = {"lines": VerbatimText("\n".join(lines)), "first": first + 1, "last": last + 1}
    return Diagnostic("pasted_network_configuration", source, place=place, facts=facts)


def _has_interface_config_variables(lines: list[str]) -> bool:
    """Return whether shell-style variable assignments include settings of a network interface."""
    interface_settings = {*_MASKS, *_OTHERS, *(name for names in _KEYS.values() for name in names)}
    names = (variable[1].lower().replace("_", "-") for line in lines if (variable := _VARIABLE.fullmatch(line)))
    return any(name in interface_settings for name in names)


def diagnose_pasted_commands(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if the line at `place` is a shell command."""
    row = place.line - 1
    line = source.lines[row]
    if len(line) > _LONGEST or not _COMMAND.fullmatch(line) or _is_description_key_line(line):
        return None
    place = Place(row + 1, len(line) - len(line.lstrip()) + 1, row + 1, len(line.rstrip()) + 1)
    last = find_end_of_pasted_commands(source.lines, row)
    return Diagnostic("pasted_shell_command", source, place=place, facts={"last": last + 1})


def find_end_of_pasted_commands(lines: list[str], row: int) -> int:
    """Return the last row of the consecutive shell commands that start at `row`."""
    while (
        row + 1 < len(lines)
        and _COMMAND.fullmatch(lines[row + 1][:_LONGEST])
        and not _is_description_key_line(lines[row + 1])
    ):
        row += 1
    return row


def _is_description_key_line(line: str) -> bool:
    """Return whether a line assigns to a description key, even if its value is not valid TOML."""
    return bool(find_tables_with_key(line.partition("=")[0].strip()))


def diagnose_foreign_comment(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if the line at `place` is a comment in another language's syntax."""
    line = source.lines[place.line - 1]
    comment = _COMMENT.fullmatch(line[:_LONGEST])
    if comment is None:
        return None
    place = Place(place.line, len(line) - len(line.lstrip()) + 1, place.line, len(line.rstrip()) + 1)
    return Diagnostic("foreign_comment_syntax", source, place=place, facts={"right": f"# {comment[1]}".rstrip()})


def translate_pasted_interface_config(lines: list[str], row: int) -> tuple[list[int], list[str]]:
    """Translate an ifupdown or etcnet configuration that was pasted into the description at line index `row`.

    Return its line indexes, and the keys that it stands for and the current table lacks.
    """
    rows = _find_interface_block(lines, row)
    table, start, end = "", 0, len(lines)
    for number, line in enumerate(lines):
        header = _HEADER.fullmatch(line)
        if header and number < row:
            table, start = header[1], number
        elif header and number > row:
            end = number
            break

    keys = {"network": ("nic", "gateway"), "node": ("nic", "address")}.get(table, ())
    present_keys = {line.split("=")[0].strip() for line in lines[start:end] if "=" in line}
    return rows, [key for key in keys if key not in present_keys]


def _find_interface_block(lines: list[str], row: int) -> list[int]:
    """Return the rows of the interface configuration that starts at `row`, or an empty list."""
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
    """Translate interface configuration lines to description keys, skipping invalid values."""
    settings: dict[str, str] = {}
    for line in lines:
        if stanza := _STANZA.fullmatch(line):
            if stanza[1] != "lo":
                settings.setdefault("iface", stanza[1])
        elif option := _VARIABLE.fullmatch(line) or _OPTION.fullmatch(line):
            name, text = option.groups()
            settings[name.lower().replace("_", "-")] = text.partition("#")[0].strip(" \t\"'")

    translated = {}
    for key, names in _KEYS.items():
        value = next((settings[name].split()[0] for name in names if settings.get(name)), "")
        if key == "address" and value:
            value = _convert_to_cidr(value, settings)
        if re.fullmatch(r"[\w.:/-]+", value, re.ASCII) and not value.startswith("vmbr"):
            translated[key] = value
    return translated


def _convert_to_cidr(address: str, settings: dict[str, str]) -> str:
    """Return an address with its prefix length, or "" if it is invalid."""
    if "/" not in address:
        mask = next((settings[name] for name in _MASKS if settings.get(name)), "24")
        address += f"/{mask}"
    try:
        return ipaddress.ip_interface(address).with_prefixlen
    except ValueError:
        return ""
