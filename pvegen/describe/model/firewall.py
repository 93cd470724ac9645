"""The description's table of the cluster's firewall."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model import kinds_cluster as own
from pvegen.describe.model.declarations import Table, declare_key
from pvegen.describe.model.kinds import ListOf

_FILE = "`/etc/pve/firewall/cluster.fw`: "


class Firewall(Table):
    """The nodes' own firewall: it opens the ports that are named here and those that the cluster needs, no others."""

    management: tuple[Any, ...] = declare_key(
        ListOf(kinds.NETWORK),
        "Networks that may use ssh, the web interface and consoles.",
        _FILE + "`[IPSET management]`",
        '["10.0.0.0/24"]',
        default=(),
        unmanaged=True,
    )
    allow: tuple[Any, ...] | None = declare_key(
        ListOf(own.PORT),
        "More open ports of the nodes, for everybody or for one network.",
        _FILE + "`[group pvegen]`",
        '["9100/tcp from 10.0.5.0/24"]',
        default=None,
        unmanaged=True,
        derived="the ports that the cluster needs are always open",
    )
    enable: bool | None = declare_key(
        kinds.BOOLEAN,
        "Whether the firewall is on.",
        _FILE + "`enable`",
        "false",
        default=None,
        unmanaged=True,
        derived="one that was never on or off is turned on",
    )
