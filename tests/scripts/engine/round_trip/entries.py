"""Lists the entries of the round trip: the example of each table in the reference, and each recipe of the guides."""

from __future__ import annotations

import re
import tomllib
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import tomli_w

from pvegen.reference.tables import EXAMPLES
from scripts.nodes import get_node_address
from scripts.support import ROOT, replace_each

Table = dict[str, Any]

ADAPTATIONS: dict[str, Table] = tomllib.loads(Path(__file__).with_name("adaptations.toml").read_text("utf-8"))
CONTEXTS = ADAPTATIONS.pop("contexts")
CLUSTER = {"name": "example", "target": "pve-9", "domain": "example.org"}
_HEADING_OR_BLOCK = re.compile(r"(?ms)^#+ (?P<heading>[^\n]*)|^```(?P<language>\w*)\n(?P<text>.*?)^```$")


@dataclass(frozen=True)
class Entry:
    """Some lines of a description, named "table/NAME" or "PAGE/HEADING". adaptations.toml explains the other fields."""

    name: str
    text: str
    context: str = ""
    prepare: str = ""
    nodes: int = 0
    files: dict[str, str] = field(default_factory=dict)
    skip: str = ""
    kernel: str = ""
    faults: list[str] = field(default_factory=list)
    key_faults: list[str] = field(default_factory=list)
    further_keys: list[str] = field(default_factory=list)
    fixed_keys: list[str] = field(default_factory=list)
    is_manual: bool = False
    has_effect: bool = True

    def describe_before(self) -> Table:
        """Returns the description without the entry."""
        count = self.nodes or len(_list_nodes(tomllib.loads(self.text))) or 1
        nodes = [{"name": f"pve{n}", "address": f"{get_node_address(n)}/24"} for n in range(1, count + 1)]
        return _merge({"format": 3, "cluster": CLUSTER, "node": nodes}, tomllib.loads(self.context))

    def describe_after(self) -> Table:
        """Returns the description with the entry. The cluster and its nodes keep their names and addresses."""
        added = tomllib.loads(self.text)
        added["cluster"] = added.get("cluster", {}) | CLUSTER
        for node in _list_nodes(added):
            node.pop("address", None)
        return _merge(self.describe_before(), added)

    def describe_deleted(self) -> Table:
        """Returns a later description without the entry. A node would refuse the earlier one as outdated."""
        return _merge(self.describe_before(), {"limits": {"password": 301}})

    def list_keys(self) -> set[str]:
        """Returns the dotted names of the entry's tables and keys, such as "node.zfs"."""
        return set(_list_dotted_keys(tomllib.loads(self.text)))


def list_entries() -> list[Entry]:
    """Returns all entries, adapted to the sandbox."""
    texts = dict(_read_table_examples()) | dict(_read_recipes())
    texts |= {name: adaptation["text"] for name, adaptation in ADAPTATIONS.items() if "text" in adaptation}
    assert ADAPTATIONS.keys() <= texts.keys(), ADAPTATIONS.keys() - texts.keys()
    return [_adapt(name, text) for name, text in texts.items()]


def format_description(description: Table) -> str:
    """Returns the description as TOML."""
    return tomli_w.dumps(description)


def _read_table_examples() -> Iterator[tuple[str, str]]:
    for path in sorted((ROOT / EXAMPLES).glob("*.toml")):
        yield f"table/{path.stem}", path.read_text("utf-8")


def _read_recipes() -> Iterator[tuple[str, str]]:
    """Yields each TOML block of the guides. Further blocks below one heading are numbered from 2."""
    counts: Counter[str] = Counter()
    for page in sorted((ROOT / "docs").glob("*.md")):
        name = page.stem
        for found in _HEADING_OR_BLOCK.finditer(page.read_text("utf-8")):
            if found["heading"]:
                name = f"{page.stem}/" + "-".join(re.findall(r"[a-z]+", found["heading"].lower()))
            elif found["language"] == "toml":
                counts[name] += 1
                suffix = f"-{counts[name]}" if counts[name] > 1 else ""
                yield name + suffix, found["text"]


def _adapt(name: str, text: str) -> Entry:
    fields = {"text": text, **ADAPTATIONS.get(name, {})}
    fields["context"] = "".join(CONTEXTS[context] for context in fields.get("context", ()))
    fields["text"] = replace_each(fields["text"], *fields.pop("replace", ()))
    return Entry(name, **fields)


def _list_nodes(description: Table) -> list[Table]:
    """Returns the nodes of a description. A recipe such as [[node.osd]] shows only a part of one."""
    nodes = description.get("node", [])
    return nodes if isinstance(nodes, list) else [nodes]


def _merge(first: Table, second: Table) -> Table:
    """Returns the tables of both descriptions. Nodes are merged by their position, and other lists are joined."""
    merged = dict(first)
    for key, value in second.items():
        if key == "node":
            additions = dict(enumerate(_list_nodes(second)))
            merged[key] = [_merge(node, additions.get(index, {})) for index, node in enumerate(first[key])]
        elif isinstance(value, dict):
            merged[key] = _merge(first.get(key, {}), value)
        elif isinstance(value, list):
            merged[key] = first.get(key, []) + value
        else:
            merged[key] = value
    return merged


def _list_dotted_keys(value: object, prefix: str = "") -> Iterator[str]:
    if isinstance(value, list):
        for item in value:
            yield from _list_dotted_keys(item, prefix)
    elif isinstance(value, dict):
        for key, item in value.items():
            yield prefix + key
            yield from _list_dotted_keys(item, f"{prefix}{key}.")
