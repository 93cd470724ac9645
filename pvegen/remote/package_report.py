"""Collects the nodes' package data over ssh, as a report like that of all_nodes.sh."""

import io
import tarfile
import time

from pvegen.remote import run_error
from pvegen.remote.nodes import Cluster
from pvegen.remote.planned_stop import require_all_nodes
from pvegen.remote.update import create_update_run


def fetch_package_report(cluster: Cluster) -> bytes:
    """Return the report for `pvegen medium`. It changes no node. Raises UserError if one does not answer."""
    script = create_update_run(cluster, arguments=()).script
    require_all_nodes(cluster.nodes)
    header = f"pvegen-report 1\ncluster {cluster.name}\ncall update\nnode workstation\nended {int(time.time())}\n"
    members = {"report": header}
    for node in cluster.nodes:
        result = node.ssh.run("sh -s package-data", script)
        # Root's login shell may print something first.
        _, start, rest = result.out.partition("pvegen-packages ")
        if result.status or not start:
            raise run_error("no_package_data", node=node.name, why=result.err.strip().partition("\n")[0])
        members[f"{node.name}.packages"] = start + rest
    report = io.BytesIO()
    with tarfile.open(fileobj=report, mode="w", format=tarfile.USTAR_FORMAT) as archive:
        for name, text in members.items():
            data = text.encode("utf-8", "surrogateescape")
            member = tarfile.TarInfo(name)
            member.size = len(data)
            archive.addfile(member, io.BytesIO(data))
    return report.getvalue()
