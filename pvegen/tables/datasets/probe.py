"""Imports the ZFS datasets from the lines that probe.sh prints on each node, such as "dataset tank/media atime off"."""

from typing import Any

from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.probe.node_tables import add_node_entries
from pvegen.tables.datasets.model import PROPERTIES, SIZE_UNITS


def import_table(context: ImportContext) -> Notes:
    """Adds a [[dataset]] for each dataset, or several if its properties differ between the nodes.

    tables/disks/probe.py writes the comments on datasets that cannot be described.
    """
    add_node_entries("dataset", {facts.node: _read_datasets(facts) for facts in context.nodes}, context.data)
    return {}


def _read_datasets(facts: Facts) -> list[dict[str, Any]]:
    """Reads "NAME" and "NAME PROPERTY VALUE"."""
    datasets: dict[str, dict[str, Any]] = {}
    for line in facts.lines["dataset"]:
        name, *setting = line.split()
        dataset = datasets.setdefault(name, {"name": name})
        if len(setting) == 2 and setting[0] in PROPERTIES:
            key, text = setting
            dataset[key] = _parse_value(key, text)
    return list(datasets.values())


def _parse_value(key: str, text: str) -> bool | int | str:
    """Returns the value of a key, from the text that the shell function normalize_zfs_properties has printed."""
    if key == "atime":
        return text == "on"
    if not text.isdecimal() or len(text) > 18:
        return "posix" if text == "posixacl" else text
    size = int(text)
    for unit, factor in SIZE_UNITS.items():
        if size % factor == 0 and 0 < size // factor < 10**7:
            return f"{size // factor}{unit}"
    return size
