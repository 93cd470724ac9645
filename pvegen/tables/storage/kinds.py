"""The value types of a storage on NVMe over Fabrics, as in PVE::NVMeOF."""

import re
from ipaddress import IPv4Address, IPv6Address

from pvegen.describe.model.kinds import InvalidValue, Kind
from pvegen.describe.model.kinds_cluster import make_formatted_string_type
from pvegen.pve.storage import NVME_PORT

_PORTAL = r"(?:([0-9.]+)|\[([0-9A-Fa-f:.]+)\])(?::([0-9]{1,5}))?"
_PORTAL_FORM = "IP address with an optional port, such as 10.0.0.9:4420 or [fd00::9]"


def split_nvme_portal(portal: str) -> tuple[str, int]:
    """Return a portal's canonical address and its port. Raises ValueError if parse_portal would reject it."""
    if not (match := re.fullmatch(_PORTAL, portal)):
        raise ValueError(portal)
    address = IPv4Address(match[1]) if match[1] else IPv6Address(match[2])
    address = getattr(address, "ipv4_mapped", None) or address
    port = int(match[3] or NVME_PORT)
    needs_interface = address.version == 6 and address.is_link_local
    is_host = not (address.is_unspecified or address.is_multicast or str(address) == "255.255.255.255")
    if needs_interface or not is_host or not 0 < port < 65536:
        raise ValueError(portal)
    return str(address), port


def _parse_portal(value: str) -> str:
    try:
        split_nvme_portal(value)
    except ValueError:
        raise InvalidValue("wrong_value_format", value=value, form=_PORTAL_FORM) from None
    return value


NVME_PORTAL = Kind(_PORTAL_FORM, "string", _parse_portal, {"type": "string", "pattern": f"^{_PORTAL}$"})
SUBSYSTEM_NQN = make_formatted_string_type(
    "NQN of a subsystem other than the discovery service, such as nqn.2014-08.org.example:disks",
    r"(?!nqn[.]2014-08[.]org[.]nvmexpress[.]discovery$)nqn[.][A-Za-z0-9_.:/@+-]{1,219}",
)
