"""Tests a few fixed sites. `make sites` generates others."""

from __future__ import annotations

import pytest

from .__main__ import format_result
from .administrator import set_up_site
from .spec import parse_spec


@pytest.mark.sandbox
@pytest.mark.parametrize(
    "name",
    [
        pytest.param("nodes.2 access.console names.capitals filter.web clock.ahead", marks=pytest.mark.ci),
        pytest.param("gateway.none dns.server packages.by-dns mirror.snapshot", marks=pytest.mark.ci),
        pytest.param("nodes.2 access.console time.node sshd.allow-users chrony.deny", marks=pytest.mark.ci),
        pytest.param("target.pve-8 access.console packages.company-ca dpkg.interrupted", marks=pytest.mark.ci),
        "nodes.2 names.installer filter.ssh",
        "nodes.2 filter.ssh action.reset direction.to-last link.only cable.unplugged",
        "nodes.3 member.pair dns.server corosync.two-node resolver.generated",
        "nodes.2 join.api filter.web mtu.tunnel",
        "nodes.2 member.off time.node",
        "target.alt-p8 nodes.2 access.console network.bridge mtu.jumbo-dropped",
        "access.console network.moved names.installer packages.by-hosts",
        "nodes.2 join.api network.bridge gateway.absent dns.server packages.by-dns",
        "packages.environment-proxy",
    ],
)
def test_site_keeps_the_four_rules(name: str) -> None:
    result = set_up_site(parse_spec(name))
    assert result.violations == [], format_result("site", result, shows_output=True)
