"""The state that all checks share, and the methods that they use to report problems.

A path names a key of the description, such as ("node", 0, "address"). An invalid path already has an error, and its
value is a placeholder. Checks skip it, so that one fault gives one error.
"""

from typing import Any, NamedTuple

from pvegen.describe.derivation.cluster_objects import (
    is_removed_if_undescribed,
    list_object_ids,
    list_objects_for_reference,
)
from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.diagnostics.typos import find_misspelt_key
from pvegen.describe.model.description import Description
from pvegen.describe.model.lookup import find_tables_with_key
from pvegen.describe.model.network import Network
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path, Source
from pvegen.messages.catalogue import format_message
from pvegen.messages.diagnostic import Diagnostic, LineReference
from pvegen.pve.versions import target_lacks_feature
from pvegen.targets import Targets


class UnsafeChoice(NamedTuple):
    """A key and the value with which a description states an unsafe setting, and so ends an error.

    An error has it as the fact `unsafe_choice`. `pvegen import` then writes the value, and marks its line with the
    error's title. The value must leave a running cluster as it is.
    """

    path: Path
    value: object


def _spell_keys(fact: Any) -> Any:
    """Return a message value in which the declared names of keys have their documented spelling."""
    if isinstance(fact, list | tuple):
        return [_spell_keys(item) for item in fact]
    return spell_key(fact) if isinstance(fact, str) and "-" in fact and find_tables_with_key(fact) else fact


class CheckContext:
    """The state that all checks of one cluster description share.

    - `view`: the description with its derived settings.
    - `targets`: all supported combinations of OS and Proxmox VE version.
    - `target`: the combination that the description selects, or None if it is unknown.
    - `diagnostics`: the errors and warnings found so far.
    """

    def __init__(self, view: View, source: Source, invalid_paths: set[Path], targets: Targets) -> None:
        self.view = view
        self.targets = targets
        name = view.description.cluster.target
        self.target = targets.load(name) if name in targets.list_names() else None
        self.diagnostics: list[Diagnostic] = []
        self._source = source
        # A list with an invalid item is unreliable too.
        self._invalid_paths = invalid_paths | {
            path[:-1] for path in invalid_paths if path and isinstance(path[-1], int)
        }
        self._reported: set[tuple[str, Path]] = set()

    @property
    def description(self) -> Description:
        """The description as written, without derived values."""
        return self.view.description

    def report(self, error_name: str, path: Path, *, underline: str = "value", **facts: Any) -> None:
        """Record an error or warning for the description key at `path`.

        Each error is recorded only once per path, because all nodes share the keys of [network]. `facts` fill the
        placeholders of the message; the `target` placeholder is filled automatically. `underline` is "key" or "value".
        """
        if (error_name, path) not in self._reported:
            self._reported.add((error_name, path))
            facts |= {name: _spell_keys(facts[name]) for name in ("key", "keys", "takes") if name in facts}
            if self.target is not None:
                facts.setdefault("target", self.target.name)
            self.diagnostics.append(Diagnostic(error_name, self._source, path, part=underline, facts=facts))

    def report_undescribed_object(self, path: Path, table: str, name: str) -> None:
        """Report a reference to an object that the description does not define.

        This is a warning, because the object may have been created manually, unless a plan would remove the object.
        """
        is_reported = self.report_if_removed(path, table, name)
        if not is_reported:
            hint = self._suggest_described_name(table, name)
            self.report("reference_to_undescribed_object", path, value=name, table=table, hint=hint)

    def report_if_removed(self, path: Path, table: str, name: str) -> bool:
        """Report a reference to an undescribed object that `[exclusive]` would remove, and return whether it would.

        `table` may also be a group of tables, such as "notifications".
        """
        if not self.description.exclusive.tables or not self.is_valid(path, ("exclusive", "except")):
            return False
        candidates = list_objects_for_reference(table, name)
        are_removed = all(is_removed_if_undescribed(candidate, self.description) for candidate in candidates)
        if not candidates or not are_removed:
            return False
        hint = self._suggest_described_name(table, name)
        self.report("reference_to_removed_object", path, value=name, table=table, name=candidates[0].name, hint=hint)
        return True

    def _suggest_described_name(self, table: str, name: str) -> str:
        """Return a question that names the described object of which the name is a typo, or ""."""
        if table not in ("group", "pool", "role", "storage", "token", "user"):
            return ""
        meant = find_misspelt_key(name, list_object_ids(self.view, table))
        return format_message("call", "hint", nearest=meant) if meant else ""

    def check_unique(self, first: dict[Any, Path], value: Any, path: Path, error_name: str, /, **facts: Any) -> bool:
        """Return whether `value` occurs for the first time, and report a duplicate if it does not.

        `first` maps each value seen so far to its key path in the description.
        """
        first_path = first.setdefault(value, path)
        if first_path != path:
            self.report(error_name, path, **{"value": value, "first": LineReference(first_path), **facts})
        return first_path == path

    def target_lacks_feature(self, since: str, gone: str = "") -> bool:
        """Return whether a feature is missing from every Proxmox VE version that the nodes may run.

        `since` is the version that added the feature, and `gone` the version that removed it.
        """
        return self.target is not None and target_lacks_feature(self.target, since, gone)

    def is_valid(self, *paths: Path) -> bool:
        """Return whether the description's values at all these key paths were parsed without errors."""
        if not self._invalid_paths:
            return True
        return not any(path[:length] in self._invalid_paths for path in paths for length in range(len(path) + 1))

    def has_invalid_entry(self, path: Path) -> bool:
        """Return whether an entry of the table at `path` was dropped because of an error."""
        return any(invalid[: len(path)] == path for invalid in self._invalid_paths)

    def is_written(self, path: Path) -> bool:
        """Return whether a key appears in the description file, even if it is set to its default value."""
        source = self._source.find_origin(path).source
        # The search in the text avoids computing all positions, which is slow.
        return source.text is not None and str(path[-1]) in source.text and self._source.has_path(path)

    def mark_invalid(self, path: Path) -> None:
        """Mark the value at `path` as invalid, so that later checks do not report follow-up errors."""
        self._invalid_paths.add(path)

    def locate_inherited_key(self, node: NodeView, key: str) -> Path:
        """Return the key path from which a node gets a setting: in its own [[node]] table, or else in [network]."""
        in_node: Path = (*node.path, key)
        in_network: Path = ("network", key)
        if getattr(node.node, key) not in (None, ()) or not self.is_valid(in_node):
            return in_node
        default = type(self.description.network).KEYS[key].default
        is_set_in_network = getattr(self.description.network, key) != default
        return in_network if is_set_in_network or not self.is_valid(in_network) else in_node

    def locate_interface_key(self, node: NodeView, interface: Interface, key: str) -> Path:
        """Return the key path of an interface's setting in the description.

        The main bridge has no table of its own: its settings are in [[node]] or [network].
        """
        if key not in interface.keys:
            return (*interface.path, key)
        key = interface.keys[key]
        return self.locate_inherited_key(node, key) if key in Network.KEYS else (*node.path, key)

    def locate_lower_interface(self, node: NodeView, interface: Interface, name: str) -> Path:
        """Return the key path at which an interface lists `name` as its bridge port, bond member or VLAN parent."""
        number = interface.lowers.index(name)
        if interface.kind == "bond":
            return (*interface.path, "nics", number)
        # The items of the `ports` key are the last ones in `lowers`.
        index_in_ports = number - (len(interface.lowers) - interface.further_ports)
        if interface.kind == "bridge" and index_in_ports >= 0:
            return (*self.locate_interface_key(node, interface, "ports"), index_in_ports)
        return self.locate_interface_key(node, interface, "parent" if interface.kind == "vlan" else "port")


def truncate_names(nodes: list[NodeView]) -> list[str]:
    """Return the names of the first five nodes for a message, followed by "..." if there are more."""
    names = [node.name for node in nodes[:5]]
    return [*names, "..."] if len(nodes) > 5 else names
