"""The [firewall] table."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model import kinds_cluster as own
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import ListOf

_FILE = "`/etc/pve/firewall/cluster.fw`: "


class Firewall(Table):
    """The host firewall of the nodes. It allows only the listed ports and those that the cluster needs."""

    management: tuple[Any, ...] = declare_toml_key(
        ListOf(kinds.NETWORK),
        "The networks that can use SSH, the web interface and consoles.",
        _FILE + "`[IPSET management]`",
        '["10.0.0.0/24"]',
        default=(),
        unmanaged=True,
    )
    allow: tuple[Any, ...] | None = declare_toml_key(
        ListOf(own.PORT),
        "Additional open ports on the nodes, for all sources or for one network.",
        _FILE + "`[group pvegen]`",
        '["9100/tcp from 10.0.5.0/24"]',
        default=None,
        unmanaged=True,
        derived="the ports that the cluster needs are always open",
    )
    enable: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the firewall is enabled.",
        _FILE + "`enable`",
        "false",
        default=None,
        unmanaged=True,
        derived="a firewall that was never configured is enabled",
    )
