"""The description's table of the quorum device."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_key


class Qdevice(Table):
    """A vote from outside of the cluster: with it, half of the nodes may be off. Its host needs `qdevice_host.sh`."""

    address: Any = declare_key(
        kinds.IP,
        "The host that votes, too: any machine that is no node and no guest of this cluster.",
        "`pvecm qdevice setup <address>`",
        '"10.0.0.9"',
        default=None,
        unmanaged=True,
    )
