"""Parses Proxmox VE's section-based configuration files, and converts their values to TOML."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple
from urllib.parse import unquote

from pvegen.describe.model.declarations import Key
from pvegen.describe.model.kinds import Kind, ListOf, MapOf
from pvegen.probe import import_message
from pvegen.probe.facts import Notes
from pvegen.pve.harmless import HIDDEN, hide_unless_harmless

# The first line of a section, such as "dir: local".
_HEAD = re.compile(r"(?P<type>[a-z0-9-]+): *(?P<id>\S+)")
# parse_boolean of PVE::JSONSchema; "disable" may appear without a value.
_BOOLEANS = dict.fromkeys(("", "1", "on", "yes", "true"), True) | dict.fromkeys(("0", "off", "no", "false"), False)
# These files store comments without percent-encoding. cluster_values in the node script has the same list.
_VERBATIM_FILES = ("mapping/", "notifications.cfg", "ha/resources.cfg", "ha/groups.cfg")
# One part of the option prune-backups, such as "keep-daily=7".
_KEEP = re.compile(r"(?P<option>keep-[a-z]+)=(?P<count>[0-9]{1,5})")


class ImportedTable(NamedTuple):
    """A TOML table imported from a Proxmox VE configuration file. `left` has the options that have no key."""

    table: dict[str, Any]
    left: list[str]


class Section(NamedTuple):
    """A "type: id" header and the options below it."""

    type: str
    id: str
    options: list[tuple[str, str]]


def parse_config_sections(file: str, lines: Sequence[str]) -> Iterator[Section]:
    """Yield the sections of a file such as storage.cfg, domains.cfg or jobs.cfg.

    Values that may be secret are replaced by HIDDEN. probe.sh does that on the node, but missed some before 0.5.0.
    """
    section: Section | None = None
    for line in lines:
        if head := _HEAD.fullmatch(line):
            if section:
                yield section
            section = Section(head["type"], head["id"], options=[])
        elif section:
            option, _, value = line.partition(" ")
            if option in ("comment", "description") and file.startswith(_VERBATIM_FILES):
                value = value.replace("%", "%25")
            section.options.append((option, hide_unless_harmless(file, option, value.strip())))
    if section:
        yield section


def import_option(
    imported: ImportedTable, keys: Mapping[str, Key], names: Mapping[str, str], option: str, text: str
) -> None:
    """Add one Proxmox VE option to an imported TOML table, or to the leftovers if pvegen has no setting for it.

    `keys` are the settings that the table supports, and `names` maps Proxmox VE's option names to them.
    """
    if text == HIDDEN:
        imported.left.append(import_message("hidden", option=option))
    elif option == "prune-backups":
        for part in text.split(","):
            keep = _KEEP.fullmatch(part)
            if keep and keep["option"].replace("-", "_") in keys:
                imported.table[keep["option"].replace("-", "_")] = int(keep["count"])
            elif part == "keep-all=1":
                imported.table["keep_last"] = 0
            else:
                imported.left.append(f"{option} {part}")
    elif option in names:
        imported.table[names[option]] = convert_to_toml_value(keys[names[option]].kind, text)
    else:
        imported.left.append(f"{option} {text}".strip())


def add_imported_tables(name: str, tables: list[ImportedTable], others: list[str], data: dict[str, Any]) -> Notes:
    """Add imported objects of one kind, such as storages, to the description.

    Return comments on the options, and on the `others`, that a description cannot express.
    """
    notes: Notes = {(name,): [import_message("other_thing", thing=other) for other in others]}
    if tables:
        data[name] = [imported.table for imported in tables]
    for number, imported in enumerate(tables):
        notes[name, number] = [import_message("option", option=option) for option in imported.left]
    return notes


def convert_to_toml_value(kind: Kind | ListOf | MapOf | type, text: str) -> Any:
    """Convert an option's text to the type of its key. Invalid text is returned as it is, for validation to report."""
    if isinstance(kind, ListOf):
        return [convert_to_toml_value(kind.item, part) for part in re.split(r"[,; ]+", text) if part]
    base = kind.base if isinstance(kind, Kind) else ""
    if "boolean" in base and text.lower() in _BOOLEANS:
        return _BOOLEANS[text.lower()]
    if base == "integer" and re.fullmatch("-?[0-9]{1,18}", text):
        return int(text)
    return unquote(text) if isinstance(kind, Kind) and kind.free else text
