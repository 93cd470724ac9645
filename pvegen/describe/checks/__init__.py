"""Checks the rules that involve several keys of a description, with one module for each topic."""

from __future__ import annotations

from pvegen.describe.checks import (
    access,
    accounts,
    acme,
    addresses,
    ceph,
    certificate,
    collections,
    disks,
    exclusive,
    existing_network,
    files,
    firewall,
    gateways,
    ha_rules,
    install,
    interfaces,
    jobs,
    kernel,
    links,
    members,
    mtu,
    names,
    notifications,
    options,
    packages,
    qdevice,
    sdn,
    services,
    site_steps,
    storage,
    target_support,
    trust,
    vlans,
    web,
)
from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import View
from pvegen.describe.document.source import Path, Source
from pvegen.diagnostic import Diagnostic
from pvegen.targets import Targets, get_builtin_targets

_CHECKS = (
    names.check_names_and_timezone,
    addresses.check_addresses,
    gateways.check_gateways,
    interfaces.check_interfaces,
    existing_network.check_nodes_without_nic,
    vlans.check_vlans,
    mtu.check_mtus,
    members.check_membership,
    qdevice.check_qdevice,
    links.check_corosync_links,
    trust.check_ssh_trust_settings,
    accounts.check_accounts,
    target_support.check_os_supports_settings,
    storage.check_storages,
    disks.check_local_disks,
    access.check_access_control,
    jobs.check_options_and_backup_jobs,
    options.check_declared_options,
    firewall.check_firewall,
    install.check_installer_settings,
    packages.check_apt_repositories,
    packages.check_packages,
    services.check_services,
    kernel.check_kernel_settings,
    web.check_web_access,
    files.check_files,
    certificate.check_custom_certificates,
    ceph.check_ceph,
    collections.check_cluster_objects,
    ha_rules.check_ha_rules,
    notifications.check_notifications,
    sdn.check_sdn,
    acme.check_acme,
    exclusive.check_exclusive_tables,
    site_steps.check_site_steps,
)


def run_description_checks(
    view: View, source: Source, invalid_paths: set[Path], targets: Targets | None = None
) -> list[Diagnostic]:
    """Run all consistency checks on a parsed cluster description.

    The values at `invalid_paths` already have errors and are skipped.
    """
    context = CheckContext(view, source, invalid_paths, targets or get_builtin_targets())
    for check in _CHECKS:
        check(context)
    return context.diagnostics
