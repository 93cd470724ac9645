"""What must hold between the parts of a description; one module a field of it."""

from __future__ import annotations

from pvegen.describe.checks import (
    access,
    addresses,
    ceph,
    collections,
    firewall,
    gateways,
    install,
    interfaces,
    jobs,
    links,
    members,
    mtu,
    names,
    packages,
    qdevice,
    sdn,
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
    names,
    addresses,
    gateways,
    interfaces,
    vlans,
    mtu,
    members,
    qdevice,
    links,
    trust,
    target_support,
    storage,
    access,
    jobs,
    firewall,
    install,
    packages,
    web,
    ceph,
    collections,
    sdn,
)


def run_checks(view: View, source: Source, bad: set[Path], targets: Targets | None = None) -> list[Diagnostic]:
    """All that is wrong with a description whose shape was read; bad: paths not to rely on."""
    context = CheckContext(view, source, bad, targets or get_builtin_targets())
    for module in _CHECKS:
        module.check(context)
    return context.mistakes
