"""Values that follow from a [[storage]]."""

from __future__ import annotations

import re

from pvegen.describe.model.kinds_cluster import split_host_and_port
from pvegen.pve.storage import PORTS
from pvegen.tables.storage.model import Storage


def get_storage_server(storage: Storage) -> tuple[str, int] | None:
    """Return the host and port of a storage's server, or None if it has no single server."""
    if storage.type not in PORTS:
        return None
    port_option = re.search(r"(?:^|,)port=(?P<port>\d+)", storage.options or "") if storage.type == "nfs" else None
    default_port = storage.port or int(port_option["port"] if port_option else PORTS[storage.type])
    return split_host_and_port(storage.portal, default_port) if storage.portal else (str(storage.server), default_port)
