"""The notes of an import about time servers that were set manually."""

from __future__ import annotations

from pvegen.probe import import_message
from pvegen.probe.facts import Facts, parse_facts
from pvegen.probe.time_servers import list_manual_time_servers

MAIN, DESCRIBED = "/etc/chrony/chrony.conf", "/etc/chrony/sources.d/site.sources"


def parse(node: str, *lines: str) -> Facts:
    return parse_facts(node, "\n".join(["pvegen-facts 1", f"node {node}", "pve 9.0", *lines, "end"]).encode())


def test_each_server_is_named_once_with_its_nodes_unless_its_file_is_described() -> None:
    shared = f"manual-time-server 10.0.0.1 {MAIN}"
    first = parse("pve1", shared, shared, f"manual-time-server 10.0.0.3 {DESCRIBED}", f"record files {DESCRIBED}")
    second = parse("pve2", shared, f"manual-time-server 10.0.0.2 {MAIN}")
    assert list_manual_time_servers([first, second]) == [
        import_message("manual_time_server", server="10.0.0.1", path=MAIN, nodes="pve1, pve2"),
        import_message("manual_time_server", server="10.0.0.2", path=MAIN, nodes="pve2"),
    ]
