"""Finds where a converted description means something else than before, because only the nodes know the old values."""

from collections.abc import Iterator
from typing import NamedTuple

from pvegen.describe.derivation import time_servers
from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.migration import migration_message
from pvegen.migration.open_ports import list_blocked_ports, list_open_ports
from pvegen.pve.datacenter import NAMED_JOBS_SINCE
from pvegen.pve.versions import target_lacks_feature
from pvegen.targets import Target


class Difference(NamedTuple):
    """A message about the key or table at a path."""

    path: Path
    text: str


def list_differences(view: View, target: Target, old_format: int) -> Iterator[Difference]:
    """Yields the differences that concern a description which has just been converted from `old_format`."""
    description = view.description
    yield Difference(("format",), migration_message("deletions"))
    if old_format == 2:
        yield Difference(("format",), migration_message("host_settings"))
    # No script changes a job in vzdump.cron.
    if not target_lacks_feature(target, NAMED_JOBS_SINCE):
        yield from _list_job_differences(description)
    yield from _list_firewall_differences(description)
    for number, server in enumerate(description.time.servers):
        if node := time_servers.find_server_node(view, server):
            yield Difference(("time", "servers", number), migration_message("time_server", node=node.name))


def _list_job_differences(description: Description) -> Iterator[Difference]:
    for number, job in enumerate(description.backup):
        if job.schedule is None and job.days is None:
            yield Difference(("backup", number, "time"), migration_message("job_days", id=job.id))
        if not job.guests and not job.pool:
            yield Difference(("backup", number), migration_message("job_guests", id=job.id))


def _list_firewall_differences(description: Description) -> Iterator[Difference]:
    if not description.firewall.management:
        return
    if description.firewall.allow is None:
        yield Difference(("firewall", "management"), migration_message("other_ports"))
    if ports := list_open_ports(description):
        key = "allow" if description.firewall.allow else "management"
        names = ", ".join(port.name for port in ports)
        yield Difference(("firewall", key), migration_message("port_order", ports=names))
    for blocked in list_blocked_ports(description):
        yield Difference(blocked.rule, migration_message("blocking_rule", port=blocked.port.name))
