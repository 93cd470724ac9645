"""The [qdevice] table."""

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.support.ip_types import IPAddress


class Qdevice(Table):
    """An external vote that keeps quorum when half of the nodes are down. Run `qdevice_host.sh` on its host."""

    address: IPAddress | None = declare_toml_key(
        kinds.IP,
        "The address of the QDevice host, which must not be a node or a guest of this cluster.",
        applied_to="`pvecm qdevice setup <address>`",
        example='"10.0.0.9"',
        default=None,
        unmanaged=True,
    )
