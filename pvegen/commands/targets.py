"""`pvegen targets`: lists the supported OS and Proxmox VE versions, shows the properties of one, or compares two.

Such a pair of versions is a target, and each of its properties is a Fact. `site` is the folder of custom targets.
"""

import json
from collections.abc import Iterable, Sequence
from functools import partial
from typing import Any

import click

from pvegen.commands import options
from pvegen.messages import catalogue, errors
from pvegen.targets import Target, Targets
from pvegen.targets.facts import Fact, format_os_property_value, parse_facts

_format = partial(catalogue.format_message, "targets")


@click.command("targets")
@click.argument("words", nargs=-1, type=options.TARGET, metavar="[NAME | diff NAME NAME]")
@options.targets
@options.make_format_option("text", "json")
def command(words: tuple[str, ...], targets: str | None, form: str) -> int:
    """List the supported operating systems.

    With NAME, show the facts about that target, each with its source and confidence. With diff and two
    names, show the facts that differ.
    """
    if not words:
        return print_target_table(targets, form=form)
    if len(words) == 1:
        return print_os_properties(words[0], targets, form=form)
    if words[0] == "diff" and len(words) == 3:
        return print_target_diff(words[1], words[2], targets, form=form)
    raise click.UsageError("Expected no argument, NAME, or diff NAME NAME.")


def print_target_table(site: str | None, *, form: str) -> int:
    """Prints a table of all supported OS and Proxmox VE versions and their capabilities."""
    rows = collect_capabilities(Targets(site))
    if form == "json":
        return _print_json([{"name": name, **row} for name, row in rows.items()])
    for line in _align_columns(
        [catalogue.load_catalogue().get_message_section("targets")["head"], *format_capability_rows(rows)]
    ):
        print(line)
    return 0


def print_os_properties(name: str, site: str | None, *, form: str) -> int:
    """Prints the properties of one supported OS and Proxmox VE version, each with its confidence and source.

    Returns exit status 2 if the name is unknown.
    """
    targets = Targets(site)
    facts = _load_os_properties(targets, name)
    if facts is None:
        return errors.EXIT_USAGE
    if form == "json":
        title = targets.load(name).title
        return _print_json(
            {"name": name, "title": title, "facts": [_convert_os_property_to_json(fact) for fact in facts]}
        )

    print(f"{name}: {targets.load(name).title}")
    section = ""
    for fact in facts:
        if fact.section != section:
            section = fact.section
            print(f"\n[{section}]")
        print(
            f"{_format_unverified_marker(fact)} {fact.key} = {format_os_property_value(fact.value)}\n"
            f"      {_format_os_property_note(fact)}"
        )
    print(f"\n{_summarize_unverified_os_properties(facts)}")
    return 0


def print_target_diff(first: str, second: str, site: str | None, *, form: str) -> int:
    """Prints the properties in which two supported OS and Proxmox VE versions differ.

    Returns exit status 2 if either name is unknown.
    """
    targets = Targets(site)
    first_facts = _load_os_properties(targets, first)
    second_facts = _load_os_properties(targets, second)
    if first_facts is None or second_facts is None:
        return errors.EXIT_USAGE

    pairs = find_differing_os_properties(first_facts, second_facts)
    if form == "json":
        return _print_json(
            [
                {"name": old.name, first: _convert_os_property_to_json(old), second: _convert_os_property_to_json(new)}
                for old, new in pairs
            ]
        )
    if not pairs:
        print(_format("same", a=first, b=second))
        return 0

    width = max(len(first), len(second))
    for name in (first, second):
        print(f"{name:<{width}}  {targets.load(name).title}")
    print(_format("differ", count=len(pairs), all=len(first_facts)))
    for old, new in pairs:
        print(f"\n{old.name}: {format_value_change(old.value, new.value)}")
        for name, fact in ((first, old), (second, new)):
            print(f"    {_format_unverified_marker(fact)} {name:<{width}}  {_format_os_property_note(fact)}")
    return 0


def collect_capabilities(targets: Targets) -> dict[str, dict[str, Any]]:
    """Returns the capabilities of each supported OS and Proxmox VE version (target), by target name."""
    return {name: _get_target_capabilities(targets.load(name)) for name in targets.list_names()}


def _get_target_capabilities(target: Target) -> dict[str, Any]:
    return {
        "pve": target.pve["series"],
        "corosync": target.pve["corosync"],
        "network": target.network["manager"],
        "links": sorted({target.corosync["few_links"], target.corosync["links"]}),
        "bonds": target.network["bond"],
        "vlan_aware": target.network["vlan_aware"],
        # A package that not every node has installed. The script checks for it on the node.
        "vlan_aware_needs": "ifupdown2" if target.network["vlan_aware"] and target.may_be_classic else "",
        # Every major version can join over ssh.
        "joins": ["ssh", "API"] if target.pvecm["api"] else ["ssh"],
        "tested": target.pve["tested"],
        "support_ends": target.pve["support_ends"],
        "system": target.title.split(",")[0],
    }


def format_capability_rows(rows: dict[str, dict[str, Any]]) -> list[list[str]]:
    """Formats one table row for each supported OS and Proxmox VE version: its name, then its capabilities."""

    def format_cell(value: object) -> str:
        if isinstance(value, bool):
            return _format("yes" if value else "no")
        if isinstance(value, list):
            return " or ".join(map(str, value)) if isinstance(value[0], int) else ", ".join(value)
        return str(value)

    def format_row(row: dict[str, Any]) -> list[str]:
        shown = dict(row)
        needed_package = shown.pop("vlan_aware_needs")
        if needed_package:
            shown["vlan_aware"] = _format("with", name=needed_package)
        shown["tested"] = row["tested"] or _format("mocks")
        shown["support_ends"] = row["support_ends"] or "-"
        return [format_cell(value) for value in shown.values()]

    return [[name, *format_row(row)] for name, row in rows.items()]


def find_differing_os_properties(first: Iterable[Fact], second: Iterable[Fact]) -> list[tuple[Fact, Fact]]:
    """Compares the properties (facts) of two supported systems, and returns the pairs whose values differ.

    The pairs are in the order of the first system's properties.
    """
    others = {fact.name: fact for fact in second}
    return [(fact, others[fact.name]) for fact in first if fact.value != others[fact.name].value]


def format_value_change(old: Any, new: Any) -> str:
    """Formats a changed value as "old → new", or as the removed and added items of a list or table."""
    before, after = _format_collection_items(old), _format_collection_items(new)
    kept = [item for item in before if item in after]
    has_same_order = kept == [item for item in after if item in before]
    if kept and has_same_order:
        removed = [f"-{item}" for item in before if item not in after]
        added = [f"+{item}" for item in after if item not in before]
        return " ".join(removed + added)
    return f"{format_os_property_value(old)} → {format_os_property_value(new)}"


def _format_collection_items(value: Any) -> list[str]:
    """Splits a TOML value into formatted items: a list's elements, or a table's sorted entries. A scalar has none."""
    if isinstance(value, dict):
        return sorted(f"{key} = {format_os_property_value(item)}" for key, item in value.items())
    return [format_os_property_value(item) for item in value] if isinstance(value, list) else []


def _load_os_properties(targets: Targets, name: str) -> list[Fact] | None:
    """Returns the properties of the named OS and Proxmox VE version. For an unknown name, prints an error instead."""
    return parse_facts(targets.read_text(name), targets.load(name).data) if check_target_exists(targets, name) else None


def check_target_exists(targets: Targets, name: str) -> bool:
    """Returns whether a name denotes a supported OS and Proxmox VE version (target).

    If not, prints an error that suggests a similar name.
    """
    if name in targets.list_names():
        return True
    errors.print_error(
        catalogue.format_message(
            "call", "unknown_target", name=name, hint=catalogue.format_suggestion(name, targets.list_names())
        )
    )
    return False


def _format_unverified_marker(fact: Fact) -> str:
    return "!" if fact.confidence == "inferred" else " "


def _format_os_property_note(fact: Fact) -> str:
    """Formats the note shown with one property of a supported system: its comment, confidence and source."""
    source = "; ".join(str(mark).replace("inferred", "INFERRED", 1) for mark in fact.marks)
    return f"{fact.remark} [{source}]".lstrip()


def _summarize_unverified_os_properties(facts: Sequence[Fact]) -> str:
    """Returns a sentence that lists the properties of a supported system that were inferred rather than observed."""
    names = [fact.name for fact in facts if fact.confidence == "inferred"]
    return _format("guesses" if names else "no_guesses", count=len(names), all=len(facts), names=", ".join(names))


def _convert_os_property_to_json(fact: Fact) -> dict[str, Any]:
    value = fact.value if isinstance(fact.value, str | int | list | dict) else str(fact.value)
    sources = [{"confidence": mark.confidence, "source": mark.source} for mark in fact.marks]
    return {
        "section": fact.section,
        "key": fact.key,
        "value": value,
        "confidence": fact.confidence,
        "sources": sources,
        "remark": fact.remark,
    }


def _print_json(data: object) -> int:
    print(json.dumps(data, indent=2, ensure_ascii=False))
    return 0


def _align_columns(rows: Sequence[Sequence[str]]) -> list[str]:
    """Formats table rows as lines with aligned columns."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return ["  ".join(f"{cell:<{width}}" for cell, width in zip(row, widths, strict=True)).rstrip() for row in rows]
