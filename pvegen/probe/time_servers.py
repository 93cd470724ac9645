"""Imports the time servers that node scripts have set, and names those that were set manually."""

from collections.abc import Sequence
from typing import Any

from pvegen.probe import import_message
from pvegen.probe.facts import Facts


def import_time_servers(nodes: Sequence[Facts], data: dict[str, Any]) -> None:
    """Adds [time] to `data` if a node script has set the first node's servers."""
    if servers := nodes[0].lines["time-server"]:
        data["time"] = {"servers": servers}
        if all(facts.lines["other-time-servers"] for facts in nodes):
            data["time"]["disable_other_servers"] = True


def list_manual_time_servers(nodes: Sequence[Facts]) -> list[str]:
    """Returns a note for each other server. In [time] it would be added a second time by the first plan."""
    users: dict[tuple[str, str], list[str]] = {}
    for facts in nodes:
        for line in dict.fromkeys(facts.lines["manual-time-server"]):
            server, _, path = line.partition(" ")
            if path not in facts.get_records("files"):
                users.setdefault((server, path), []).append(facts.node)
    return [
        import_message("manual_time_server", server=server, path=path, nodes=", ".join(names))
        for (server, path), names in users.items()
    ]
