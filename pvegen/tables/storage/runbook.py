"""The runbooks' data for [[storage]]."""

from pvegen.describe.derivation.views import View
from pvegen.tables.runbook_parts import Port, RunbookParts
from pvegen.tables.storage.derivation import get_storage_server
from pvegen.tables.storage.kinds import split_nvme_portal


def _list_ports(view: View) -> list[Port]:
    servers = dict.fromkeys(filter(None, map(get_storage_server, view.description.storage)))
    # Proxmox VE manages the volumes of ZFS over iSCSI through SSH.
    servers |= dict.fromkeys((str(one.portal), 22) for one in view.description.storage if one.type == "zfs")
    portals = (portal for one in view.description.storage for portal in one.portals or ())
    servers |= dict.fromkeys(map(split_nvme_portal, portals))
    return [Port(direction="out", purpose="storage", ports=f"tcp {port}", to=host) for host, port in servers]


PARTS = RunbookParts(list_ports=_list_ports)
