"""Validates the user's own target files. Like pve-9.toml, each defines one OS with its Proxmox VE version.

A key of such a file is called a fact, or property. Its comment must cite a source, such as "[read: pvecm 6.0-10]";
`fact.marks` are these citations. The keys in ADDED_FACTS are optional, because older files lack them.

An error is the text that follows the file's name in the report: ": MESSAGE" or ":LINE: MESSAGE".
"""

import os
import re
import tomllib
from collections.abc import Iterator
from datetime import date
from functools import partial
from typing import Any

from pvegen.compat.targets.added_facts import ADDED_FACTS
from pvegen.messages import catalogue
from pvegen.messages.diagnostic import VerbatimText
from pvegen.support import textfile
from pvegen.targets import facts
from pvegen.targets.facts import MAX_NAME_LENGTH, NAME_PATTERN

_format_message = partial(catalogue.format_message, "targets")
_make_error = partial(catalogue.make_user_error, "targets")

# The types of facts. Each is also a message name in the catalogue. A tuple in SHAPE lists the allowed values.
TEXT, WORDS, BOOLEAN, NUMBER, DATE, OPTION = "text", "words", "boolean", "number", "date", "option"
# A non-empty table that maps time services to their configuration files. Each needs a template in snippets/node/time/.
SERVICES = "services"
TIME_SERVICES = {"chrony", "chronyd", "ntp", "ntpd", "ntpsec", "openntpd", "systemd-timesyncd"}

# The keys that a target must have. Any other key is an error.
SHAPE: dict[str, dict[str, Any]] = {
    "pve": {
        "series": WORDS, "newest": TEXT, "corosync": (2, 3), "released": DATE, "tested": TEXT, "support_ends": TEXT,
    },
    "release": {
        "file": TEXT, "pattern": TEXT, "package_manager": ("rpm", "dpkg"), "packages": WORDS, "commands": WORDS,
        "answers_from": TEXT, "answer_keys": ("-", "_"), "pins_nics_from": TEXT,
    },
    "network": {
        "manager": ("etcnet", "ifupdown2"), "bridge_options": ("", "brctl", "options"),
        "bridge_command": TEXT, "vlan_aware": BOOLEAN, "bond": BOOLEAN, "any_nic": BOOLEAN, "restart_unit": TEXT,
        "boot_units": WORDS, "rivals": WORDS, "mirror_interfaces_before": TEXT, "mirror_package": TEXT,
        "ifup": TEXT, "addons": TEXT,
    },
    "packages": {
        "form": ("", "list", "sources", "rpm"), "suite": TEXT, "security": TEXT, "components": TEXT, "key": TEXT,
        "ceph": WORDS, "ceph_default": TEXT, "ceph_by_key": BOOLEAN,
    },
    "time": {"timezone_file": BOOLEAN, "services": WORDS, "config": SERVICES, "mask": WORDS},
    "ssh": {"config": TEXT, "unit": TEXT, "environment": BOOLEAN, "root_by_key": TEXT, "signatures": BOOLEAN},
    "rrdcached": {"sysconfig": TEXT, "templates": WORDS, "directories": WORDS},
    "corosync": {
        "stub": BOOLEAN, "links": NUMBER, "few_links": NUMBER, "many_links_from": TEXT,
        "token_coefficient_from": TEXT,
    },
    "pvecm": {
        "link": OPTION, "network": OPTION, "link_always": BOOLEAN, "priority": BOOLEAN, "use_ssh": TEXT,
        "rsync_from": TEXT, "api": BOOLEAN,
    },
    "services": {
        "before": WORDS, "cluster": WORDS, "boot": WORDS, "after": WORDS, "onboot": WORDS, "renewal_timer": TEXT,
    },
}  # fmt: skip


def validate_os_definition_folder(folder: str) -> None:
    """Validate a folder of the user's own OS definition files. Raises UserError with all errors."""
    try:
        names = facts.list_os_definition_files(folder)
    except OSError as error:
        raise _make_error("no_folder", path=folder, why=error) from error
    errors = [
        f"  {catalogue.escape_unprintable(f'{name}{fault}')}"
        for name in names
        for fault in _validate_os_definition_file(folder, name)
    ]
    if errors:
        raise _make_error("unusable", path=folder, faults=VerbatimText("\n".join(errors)))
    if not names:
        raise _make_error("none", path=folder)


def _validate_os_definition_file(folder: str, name: str) -> Iterator[str]:
    """Yield the errors in one OS definition file, with line numbers where they are known."""
    stem = name.removesuffix(".toml")
    if not re.fullmatch(NAME_PATTERN, stem) or len(stem) > MAX_NAME_LENGTH:
        yield ": " + _format_message("name")
    try:
        text = textfile.read_text_file(os.path.join(folder, name))
    except (OSError, ValueError) as error:
        yield ": " + _format_message("unreadable", why=error)
        return
    try:
        data = tomllib.loads(text)
    except ValueError as error:
        yield ": " + _format_message("no_toml", why=error)
        return
    yield from validate_os_properties(text, data)


def validate_os_properties(text: str, data: dict[str, Any]) -> Iterator[str]:
    """Yield the errors in the properties of an OS definition file, given the file's text and its parsed TOML."""
    if not _has_required_type(TEXT, data.get("title")) or not data["title"]:
        yield ": " + _format_message("title")

    for section, keys in SHAPE.items():
        table = data.get(section)
        if table is None and all((section, key) in ADDED_FACTS for key in keys):
            continue
        if not isinstance(table, dict):
            yield ": " + _format_message("missing", name=f"[{section}]")
            continue
        for key in keys:
            if key not in table and (section, key) not in ADDED_FACTS:
                yield ": " + _format_message("missing", name=f"[{section}] {key}")

    for name, value in data.items():
        if name not in SHAPE and name != "title":
            shown = f"[{name}]" if isinstance(value, dict) else name
            yield ": " + _format_unknown_name(shown, name, {"title": TEXT, **SHAPE})

    for fact in facts.parse_facts(text, data):
        if fact.section in SHAPE:
            for fault in (*_validate_os_property(fact), *_check_os_property_consistency(fact, data)):
                yield f":{fact.line}: {fault}"


def _check_os_property_consistency(fact: facts.Fact, data: dict[str, Any]) -> Iterator[str]:
    """Yield errors for properties in an OS definition file that contradict each other.

    - A configuration file is given for a time service that is not listed.
    - VLAN-aware bridges are enabled with etcnet, where they would pass no VLANs.
    """
    name = fact.section, fact.key
    listed = data[fact.section].get("services")
    if name == ("time", "config") and _has_required_type(SERVICES, fact.value) and _has_required_type(WORDS, listed):
        for service in sorted(fact.value.keys() - set(listed)):
            yield _format_message("unlisted", name=service)
    if name == ("network", "vlan_aware") and fact.value is True and data["network"].get("manager") == "etcnet":
        yield _format_message("filtered")


def _validate_os_property(fact: facts.Fact) -> Iterator[str]:
    name = f"[{fact.section}] {fact.key}"
    kind = SHAPE[fact.section].get(fact.key)
    if kind is None:
        yield _format_unknown_name(name, fact.key, SHAPE[fact.section])
        return
    if not _has_required_type(kind, fact.value):
        value = facts.format_os_property_value(fact.value)
        if isinstance(kind, tuple):
            choices = ", ".join(map(facts.format_os_property_value, kind))
            yield _format_message("choice", name=name, value=value, wanted=choices)
        else:
            type_name = _format_message(kind, services=", ".join(sorted(TIME_SERVICES)))
            yield _format_message("kind", name=name, value=value, wanted=type_name)
    if not fact.marks:
        yield _format_message("no_source", name=name)


def _format_unknown_name(shown: str, name: str, known: dict[str, Any]) -> str:
    return _format_message("unknown", name=shown, hint=catalogue.format_suggestion(name, list(known)))


def _has_required_type(kind: str | tuple[Any, ...], value: object) -> bool:
    """Return whether a value in an OS definition file has the type that its property requires."""
    if isinstance(kind, tuple):
        return value in kind and type(value) is type(kind[0])
    if kind == WORDS:
        return isinstance(value, list) and all(map(_is_single_printable_word, value))
    if kind == SERVICES:
        # Without a time service, the description's time servers could not be configured.
        return (
            isinstance(value, dict)
            and value != {}
            and value.keys() <= TIME_SERVICES
            and all(map(_is_single_printable_word, value.values()))
        )
    if kind == OPTION:
        # {} is replaced with the link number. "" means that there is no such option.
        return isinstance(value, str) and (value == "" or (_is_single_printable_word(value) and value.count("{}") == 1))
    types = {TEXT: str, BOOLEAN: bool, NUMBER: int, DATE: date}
    return type(value) is types[kind] and (not isinstance(value, str) or value.isprintable())


def _is_single_printable_word(value: object) -> bool:
    return isinstance(value, str) and value.isprintable() and value.split() == [value]
