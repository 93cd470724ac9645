"""What a check is given and how it tells what it finds."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.document.source import Path, Source
from pvegen.describe.model.description import Description
from pvegen.describe.model.network import Network
from pvegen.diagnostic import Diagnostic, LineReference
from pvegen.pve.versions import target_lacks_feature
from pvegen.targets import Targets


class CheckContext:
    """One description under check.

    view: everything derived; targets: those there are; target: the one that the nodes
    run, None where that is not known; mistakes: those found so far.
    """

    def __init__(self, view: View, source: Source, bad: set[Path], targets: Targets) -> None:
        self.view = view
        self.targets = targets
        name = view.description.cluster.target
        self.target = targets.load(name) if name in targets.list_names() else None
        self.mistakes: list[Diagnostic] = []
        self._source = source
        # A list with one bad item cannot be relied on either.
        self._bad = bad | {path[:-1] for path in bad if path and isinstance(path[-1], int)}
        self._said: set[tuple[str, Path]] = set()

    @property
    def description(self) -> Description:
        """The description as it is stated."""
        return self.view.description

    def report(self, code: str, path: Path, part: str = "value", **facts: Any) -> None:
        """Note a mistake at a path; the same one is noted there only once (nodes share what [network] says).

        facts: what its text needs; the target's name is among them.
        """
        if (code, path) not in self._said:
            self._said.add((code, path))
            if self.target is not None:
                facts.setdefault("target", self.target.name)
            self.mistakes.append(Diagnostic(code, self._source, path, part, None, facts))

    def check_unique(self, first: dict[Any, Path], value: Any, path: Path, code: str, /, **facts: Any) -> bool:
        """Whether a value stands nowhere else yet; a second one is noted. first: each value with its first place."""
        there = first.setdefault(value, path)
        if there != path:
            self.report(code, path, **{"value": value, "first": LineReference(there), **facts})
        return there == path

    def target_lacks_feature(self, since: str, gone: str = "") -> bool:
        """Whether no node can have what came with a version of PVE, or went with another one."""
        return self.target is not None and target_lacks_feature(self.target, since, gone)

    def is_valid(self, *paths: Path) -> bool:
        """Whether what stands at all these paths was read as it is stated."""
        if not self._bad:
            return True
        return not any(path[:length] in self._bad for path in paths for length in range(len(path) + 1))

    def mark_invalid(self, path: Path) -> None:
        """Let no later check rest on what stands at a path: it is wrong in itself."""
        self._bad.add(path)

    def locate_inherited_key(self, node: NodeView, key: str) -> Path:
        """Where a node's value of a key stands that [network] can state for all nodes."""
        own: Path = (*node.path, key)
        shared: Path = ("network", key)
        if getattr(node.node, key) not in (None, ()) or not self.is_valid(own):
            return own
        default = type(self.description.network).KEYS[key].default
        stated = getattr(self.description.network, key) != default
        return shared if stated or not self.is_valid(shared) else own

    def locate_interface_key(self, node: NodeView, interface: Interface, key: str) -> Path:
        """Where an interface's key stands; some of the main bridge's and others' are the node's or [network]'s."""
        if key not in interface.keys:
            return (*interface.path, key)
        key = interface.keys[key]
        return self.locate_inherited_key(node, key) if key in Network.KEYS else (*node.path, key)

    def locate_lower_interface(self, node: NodeView, interface: Interface, name: str) -> Path:
        """Where an interface says that it stands on the one of that name."""
        number = interface.lowers.index(name)
        if interface.kind == "bond":
            return (*interface.path, "nics", number)
        further = number - len(interface.lowers) + interface.further_ports
        if interface.kind == "bridge" and further >= 0:
            return (*self.locate_interface_key(node, interface, "ports"), further)
        return self.locate_interface_key(node, interface, "parent" if interface.kind == "vlan" else "port")


def truncate_names(nodes: list[NodeView]) -> list[str]:
    """The names of nodes for a message: of many the first ones."""
    return [node.name for node in nodes[:5]] + ["..."] * (len(nodes) > 5)
