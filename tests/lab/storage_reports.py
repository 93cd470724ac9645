"""pvestatd's reports of active storages in /etc/pve/.rrd, which verify accepts for 30 seconds."""

import time

from sandbox.waiting import wait_until

from .node import Node


def read_report_time(node: Node, storage: str) -> int:
    """Returns when pvestatd last reported that the storage is active on this node, or 0."""
    lines = [line.split(":") for line in node.read("/etc/pve/.rrd").splitlines()]
    return max((int(fields[1]) for fields in lines if fields[0].endswith(f"/{node.name}/{storage}")), default=0)


def wait_for_new_report(node: Node, storage: str) -> None:
    """Waits until pvestatd has reported the storage after this call."""
    now = time.time()
    wait_until(lambda: read_report_time(node, storage) > now, f"pvestatd has reported {storage}", 120)


def wait_for_report_expiry(node: Node, storage: str) -> None:
    """Waits until verify no longer accepts the last report of a storage that has failed."""
    wait_until(lambda: time.time() - read_report_time(node, storage) >= 30, f"{storage} is no longer reported", 120)
