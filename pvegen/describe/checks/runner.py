"""Runs the checks of this package, and those of the tables that a description uses."""

from collections.abc import Collection

from pvegen.describe.checks import (
    addresses,
    entries,
    existing_network,
    gateways,
    interfaces,
    links,
    members,
    mtu,
    names,
    old_format,
    options,
    passwords,
    secret_placeholders,
    secret_versions,
    target_support,
    trust,
    unset,
    vlans,
)
from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import View
from pvegen.document.source import Path, Source
from pvegen.messages.diagnostic import Diagnostic
from pvegen.tables import list_used_tables
from pvegen.tables.declaration import load_declaration
from pvegen.targets import Targets, get_builtin_targets

_CHECKS = (
    old_format.check_format,
    names.check_names_and_timezone,
    addresses.check_addresses,
    gateways.check_gateways,
    interfaces.check_interfaces,
    existing_network.check_nodes_without_nic,
    vlans.check_vlans,
    mtu.check_mtus,
    members.check_membership,
    links.check_corosync_links,
    trust.check_ssh_trust_settings,
    target_support.check_os_supports_settings,
    entries.check_entries,
    passwords.check_passwords,
    secret_placeholders.check_secret_placeholders,
    unset.check_unset_keys,
    secret_versions.check_secret_versions,
)


def run_description_checks(
    view: View, source: Source, invalid_paths: set[Path], targets: Targets | None = None, written: Collection[str] = ()
) -> list[Diagnostic]:
    """Run all consistency checks on a parsed cluster description.

    The values at `invalid_paths` already have errors and are skipped. `written` are the top-level keys in the file: a
    table is checked even if it is empty.
    """
    context = CheckContext(view, source, invalid_paths, targets or get_builtin_targets())
    tables = list_used_tables(view.description, written)
    of_tables = [*load_declaration(table).checks for table in tables]
    for check in (*_CHECKS, *of_tables, options.check_declared_options):
        check(context)
    return context.diagnostics
