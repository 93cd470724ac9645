"""The rules for a target's file, and the errors in a site's own files."""

from __future__ import annotations

import os
import tomllib
from collections.abc import Iterator
from datetime import date
from functools import partial
from typing import Any

from pvegen import catalogue, textfile
from pvegen.describe.model import kinds
from pvegen.diagnostic import VerbatimText
from pvegen.targets import facts

_told, _refused = partial(catalogue.format_message, "targets"), partial(catalogue.make_user_error, "targets")

# The types of facts, each named in the catalogue. A tuple lists the values that a fact can have.
TEXT, WORDS, BOOLEAN, NUMBER, DATE, OPTION = "text", "words", "boolean", "number", "date", "option"
# A table of time services, at least one, each with its file; those that snippets/files/ has a file of.
SERVICES = "services"
TIME_SERVICES = {"chrony", "chronyd", "ntp", "ntpd", "ntpsec", "openntpd", "systemd-timesyncd"}

# Every key that a target must have. Others are errors.
SHAPE: dict[str, dict[str, Any]] = {
    "pve": {"series": WORDS, "newest": TEXT, "corosync": (2, 3), "released": DATE},
    "release": {
        "file": TEXT, "pattern": TEXT, "package_manager": ("rpm", "dpkg"), "packages": WORDS, "commands": WORDS,
        "answers_from": TEXT, "answer_keys": ("-", "_"), "pins_nics_from": TEXT,
    },
    "network": {
        "manager": ("etcnet", "ifupdown2"), "bridge_options": ("", "brctl", "options"),
        "bridge_command": TEXT, "vlan_aware": BOOLEAN, "bond": BOOLEAN, "any_nic": BOOLEAN, "restart_unit": TEXT,
        "boot_units": WORDS, "rivals": WORDS, "mirror_interfaces_before": TEXT, "mirror_package": TEXT,
    },
    "packages": {
        "form": ("", "list", "sources", "rpm"), "suite": TEXT, "security": TEXT, "components": TEXT, "key": TEXT,
        "ceph": WORDS, "ceph_by_key": BOOLEAN,
    },
    "time": {"timezone_file": BOOLEAN, "services": WORDS, "config": SERVICES, "mask": WORDS},
    "ssh": {"config": TEXT, "unit": TEXT, "environment": BOOLEAN, "root_by_key": TEXT},
    "rrdcached": {"sysconfig": TEXT, "templates": WORDS, "directories": WORDS},
    "corosync": {
        "stub": BOOLEAN, "links": NUMBER, "few_links": NUMBER, "many_links_from": TEXT,
        "token_coefficient_from": TEXT,
    },
    "pvecm": {
        "link": OPTION, "network": OPTION, "link_always": BOOLEAN, "priority": BOOLEAN, "use_ssh": TEXT,
        "rsync_from": TEXT, "api": BOOLEAN,
    },
    "services": {"before": WORDS, "cluster": WORDS, "boot": WORDS, "after": WORDS, "onboot": WORDS},
}  # fmt: skip


def validate_target_folder(folder: str) -> None:
    """Check a site's folder of targets; raises Refused with all errors."""
    try:
        names = facts.list_target_files(folder)
    except OSError as error:
        raise _refused("no_folder", path=folder, why=error) from error
    said = [
        f"  {catalogue.escape_unprintable(f'{name}{fault}')}"
        for name in names
        for fault in _validate_target_file(folder, name)
    ]
    if said:
        raise _refused("unusable", path=folder, faults=VerbatimText("\n".join(said)))
    if not names:
        raise _refused("none", path=folder)


def _validate_target_file(folder: str, name: str) -> Iterator[str]:
    """The errors in one file, with their lines where known."""
    try:
        kinds.TARGET.parse(name.removesuffix(".toml"))
    except kinds.InvalidValue:
        yield ": " + _told("name")
    try:
        text = textfile.read_text_file(os.path.join(folder, name))
    except (OSError, ValueError) as error:
        yield ": " + _told("unreadable", why=error)
        return
    try:
        data = tomllib.loads(text)
    except ValueError as error:
        yield ": " + _told("no_toml", why=error)
        return
    yield from validate_facts(text, data)


def validate_facts(text: str, data: dict[str, Any]) -> Iterator[str]:
    """The errors in a target's facts; text: of the file; data: the parsed TOML."""
    if not _has_required_type(TEXT, data.get("title")) or not data["title"]:
        yield ": " + _told("title")
    for section, keys in SHAPE.items():
        table = data.get(section)
        if table is None and all((section, key) in facts.LATER for key in keys):
            continue
        if not isinstance(table, dict):
            yield ": " + _told("missing", name=f"[{section}]")
            continue
        for key in keys:
            if key not in table and (section, key) not in facts.LATER:
                yield ": " + _told("missing", name=f"[{section}] {key}")
    for name, value in data.items():
        if name not in SHAPE and name != "title":
            yield ": " + _format_unknown_name(
                f"[{name}]" if isinstance(value, dict) else name, name, {"title": TEXT, **SHAPE}
            )
    for fact in facts.parse_facts(text, data):
        if fact.section in SHAPE:
            yield from (
                f":{fact.line}: {fault}" for fault in (*_validate_fact(fact), *_check_fact_consistency(fact, data))
            )


def _check_fact_consistency(fact: facts.Fact, data: dict[str, Any]) -> Iterator[str]:
    """What does not go with another fact.

    That is time services with a file that the script would never pick, and bridges that would let no VLAN through.
    """
    name = fact.section, fact.key
    listed = data["time"].get("services")
    if name == ("time", "config") and _has_required_type(SERVICES, fact.value) and _has_required_type(WORDS, listed):
        for service in sorted(fact.value.keys() - set(listed)):
            yield _told("unlisted", name=service)
    if name == ("network", "vlan_aware") and fact.value is True and data["network"].get("manager") == "etcnet":
        yield _told("filtered")


def _validate_fact(fact: facts.Fact) -> Iterator[str]:
    name = f"[{fact.section}] {fact.key}"
    kind = SHAPE[fact.section].get(fact.key)
    if kind is None:
        yield _format_unknown_name(name, fact.key, SHAPE[fact.section])
        return
    if not _has_required_type(kind, fact.value):
        text, value = "kind", facts.format_fact_value(fact.value)
        if isinstance(kind, tuple):
            text, wanted = "choice", ", ".join(map(facts.format_fact_value, kind))
        else:
            wanted = _told(kind, services=", ".join(sorted(TIME_SERVICES)))
        yield _told(text, name=name, value=value, wanted=wanted)
    if not fact.marks:
        yield _told("no_source", name=name)


def _format_unknown_name(shown: str, name: str, known: dict[str, Any]) -> str:
    return _told("unknown", name=shown, hint=catalogue.format_suggestion(name, list(known)))


def _has_required_type(kind: str | tuple[Any, ...], value: object) -> bool:
    """Whether a value has the type that the fact requires."""
    if isinstance(kind, tuple):
        return value in kind and type(value) is type(kind[0])
    if kind == WORDS:
        return isinstance(value, list) and all(map(_is_word, value))
    if kind == SERVICES:
        # Without any, a description's time servers have no place to go to.
        return (
            isinstance(value, dict)
            and value != {}
            and value.keys() <= TIME_SERVICES
            and all(map(_is_word, value.values()))
        )
    if kind == OPTION:
        # The link's number stands where {} is; "" is no option.
        return isinstance(value, str) and (value == "" or (_is_word(value) and value.count("{}") == 1))
    types = {TEXT: str, BOOLEAN: bool, NUMBER: int, DATE: date}
    return type(value) is types[kind] and (not isinstance(value, str) or value.isprintable())


def _is_word(value: object) -> bool:
    return isinstance(value, str) and value.isprintable() and value.split() == [value]
