"""Turns the nodes' facts into the text of a description that builds.

This is the core of `pvegen import`. A node's facts are its settings, as the read-only script probe.sh has printed them.
`data` is the description as TOML data, and `notes` has its comments by path.
"""

from collections.abc import Sequence
from typing import NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.describe.load import load_description_text
from pvegen.describe.writing.commented_toml import dump_commented_toml
from pvegen.messages.catalogue import escape_unprintable
from pvegen.messages.errors import UserError
from pvegen.probe import import_message
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import Facts
from pvegen.probe.records import list_undo_exceptions, list_undo_warnings
from pvegen.probe.tables import import_tables, make_import_context
from pvegen.probe.validation import format_error_reason
from pvegen.targets import Targets


class ImportedDescription(NamedTuple):
    """The text of a description, and the lines of the warning at its top."""

    text: str
    warnings: list[str]


def format_description(
    nodes: Sequence[Facts], targets: Targets, *, with_network: bool = True, exclusive: bool = False
) -> ImportedDescription:
    """Returns the description of these nodes. Raises UserError with the cause if it would not build."""
    _refuse_old_host_addresses(nodes)
    data, notes = import_cluster(nodes, targets, with_network=with_network, with_all_users=exclusive)
    if without_ipv4 := [table["name"] for table in data["node"] if "address" not in table]:
        raise UserError(import_message("no_ipv4", nodes=", ".join(without_ipv4)))
    # The last stage of the import adds the tables that depend on all the others.
    import_tables("complete", make_import_context(nodes, data, targets, is_exclusive=exclusive), notes)
    data["cluster"]["commit_scripts"] = False

    view = _load_or_refuse(dump_commented_toml(data, notes), targets)
    if exceptions := list_undo_exceptions(nodes, view):
        exclusive_table = data.get("exclusive", {})
        data["exclusive"] = exclusive_table | {"except": sorted(exceptions.union(exclusive_table.get("except", ())))}
        notes.setdefault(("exclusive",), []).append(import_message("exclusive_files"))
    warnings = list_undo_warnings(nodes, view)
    notes[()] = warnings + notes[()]  # the comments at the top of the file
    return ImportedDescription(dump_commented_toml(data, notes), warnings)


def _refuse_old_host_addresses(nodes: Sequence[Facts]) -> None:
    """Raises UserError if /etc/hosts gives a node's own name only IPv4 addresses that the node does not have."""
    problems = []
    for facts in nodes:
        own = list(dict.fromkeys(str(address.value.ip) for address in facts.addresses if address.value.version == 4))
        listed = [address for address in facts.look_up_host(facts.node) if ":" not in address]
        if own and listed and {facts.one.get("known-as"), *listed}.isdisjoint(own):
            problems.append(import_message("old_host_address", node=facts.node, old=listed[0], own=", ".join(own)))
    if problems:
        raise UserError("\n".join(problems))


def _load_or_refuse(text: str, targets: Targets) -> View:
    """Loads the text as `pvegen build` does, and raises UserError if it has errors."""
    loaded = load_description_text(name="", text=text, targets=targets)
    if loaded.view is not None:
        return loaded.view

    causes = []
    for diagnostic in loaded.diagnostics:
        if not diagnostic.is_warning:
            key = ".".join(part for part in diagnostic.path if isinstance(part, str))
            causes.append(f"  {key}: {format_error_reason(diagnostic)} ({diagnostic.code})")
    raise UserError("\n".join([import_message("unbuildable"), *map(escape_unprintable, dict.fromkeys(causes))]))
