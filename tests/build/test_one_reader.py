"""Tests that no shell or awk code outside snippets/shared parses a format that has a reader there.

To parse a file or a command's output, code must name it. The tables below list all files that may do so, with the
reason. Before you add a file, see whether a reader answers the question (snippets/shared/README.md).
"""

from __future__ import annotations

import re
from typing import NamedTuple

import pytest
from helpers.workstation import ROOT


class Source(NamedTuple):
    """The names of a format's files and commands, and for each permitted use the files that make it."""

    names: str
    uses: dict[str, str]


FEEDS = "passes it to a shared reader"
HANDLES = "tests, copies, compares or names the file as a whole"
CHANGE = "pvegen/runbook/change/shell"
SOURCES = {
    "section files and user.cfg": Source(
        r"\.cfg\b|/etc/pve/(ha|mapping)/",
        {
            FEEDS: f"""chapters/empty-disks/14-guests.sh chapters/join-storages/10-storages.sh
                chapters/joining/10-join.sh chapters/objects/20-values.sh chapters/storage-health/10-health.sh
                chapters/acme-orders/10-orders.sh {CHANGE}/gone.sh {CHANGE}/named.sh pvegen/probe/probe.sh
                chapters/firewall/15-traffic.sh""",
            "names objects by their file, for cluster_values": """chapters/acme-credentials/10-credentials.sh
                chapters/acme-domains/10-domains.sh chapters/acme/10-acme.sh chapters/cluster/10-cluster.sh
                chapters/objects/30-present-values.sh chapters/prerequisites/10-prerequisites.sh
                chapters/secret-command/10-command.sh chapters/exclusive/20-listing.sh
                chapters/ha/10-services.sh chapters/objects/10-objects.sh awk/removal/verdicts.awk""",
            HANDLES: "awk/probe/options.awk chapters/sdn/10-sdn.sh dead_cluster.sh update/inspect/health.sh",
            "names GRUB's files": """chapters/kernel/10-kernel.sh runtime/inspect/19-secrets.sh
                runtime/inspect/35-undo-kernel.sh pvegen/tables/kernel/probe.sh chapters/kernel/12-effect.sh
                runtime/inspect/47-boot-entries.sh runtime/change/47-condition-boot.sh""",
            "tests whether migration is insecure": "runtime/inspect/47-condition-logins.sh",
            "tests whether HA's command queue is empty": "update/inspect/ha.sh",
            "searches all files for an address": "runtime/inspect/network/61-network-users.sh",
            "reads other formats: cloud.cfg and shadow.cfg": "runtime/inspect/70-names.sh chapters/secrets/10-secrets.sh",
        },
    ),
    "members": Source(
        r"\.members\b|(^ *|\$\(|[|;&!{] |\b(if|then|do) )members( [|>]|[);]|$)",
        {
            FEEDS: "chapters/joining/10-join.sh chapters/watch/12-check.sh dead_cluster.sh",
            HANDLES: "chapters/membership/10-membership.sh update/inspect/cluster.sh",
            "sends it to the workstation": "runtime/inspect/17-receipt.sh pvegen/remote/programs/members.sh",
        },
    ),
    "the state of corosync": Source(
        r"corosync-(quorumtool|cmapctl)|(?<!: )pvecm (status|nodes)",
        {
            FEEDS: f"""chapters/links/10-links.sh chapters/membership/10-membership.sh chapters/qdevice/10-device.sh
                chapters/carrier/10-carrier.sh {CHANGE}/links.sh""",
            "searches the node list for a name or an address": "dead_cluster.sh",
        },
    ),
    "corosync.conf": Source(
        r"/corosync\.conf|\$member_file|\$conf\b",
        {
            FEEDS: f"""chapters/creating/10-create.sh chapters/joining/10-join.sh
                chapters/unmanaged-hosts/10-hosts.sh qdevice_host.sh runtime/inspect/90-cluster.sh
                update/inspect/identity.sh chapters/sysctl/10-sysctl.sh {CHANGE}/frame.sh""",
            HANDLES: """chapters/membership/10-membership.sh chapters/membership/20-change.sh dead_cluster.sh
                chapters/sysconfig/10-sysconfig.sh chapters/watch/11-old-findings.sh runtime/inspect/36-rollback.sh
                update/inspect/cluster.sh pvegen/remote/programs/greet.sh""",
            "edits it, and checks the result with the shared reader": f"{CHANGE}/links.sh",
            "sends it to the workstation": "pvegen/probe/probe.sh pvegen/remote/programs/members.sh",
        },
    ),
    "the state of HA": Source(r"(?<!\w)(manager|lrm)_status|(?<!: )(?<!\()ha-manager (status|config)", {}),
    "guest configurations": Source(
        r"qemu-server|/lxc/|/etc/pve/(nodes|local)/\S*\.conf\b",
        {
            FEEDS: f"""chapters/exclusive/20-listing.sh update/inspect/guests.sh dead_cluster.sh {CHANGE}/migrate.sh
                chapters/firewall/15-traffic.sh""",
            HANDLES: "runtime/inspect/36-rollback.sh chapters/join-by-api/10-join.sh",
            "names a path of the API": "update/inspect/ha.sh",
        },
    ),
    "TAP": Source(
        r"(?<!point ')not ok|Subtest|Bail out|\$\{?tap\b",
        {
            FEEDS: """chapters/sdn/10-sdn.sh runtime/inspect/11-main.sh runtime/inspect/17-receipt.sh
                runtime/inspect/21-plan-file.sh runtime/inspect/35-access-report.sh""",
            "writes it": """chapters/watch/14-report.sh qdevice_host.sh runtime/inspect/13-exit.sh
                runtime/inspect/14-tap.sh runtime/inspect/16-waits.sh""",
        },
    ),
}
CODE = {
    path.relative_to(ROOT).as_posix().removeprefix("snippets/"): re.sub(r"(?m)^\s*#.*", "", path.read_text("utf-8"))
    for folder in ("snippets", "pvegen")
    for path in (ROOT / folder).rglob("*")
    if path.suffix in (".sh", ".awk") and path.parent.name != "shared"
}


@pytest.mark.not_quick
@pytest.mark.parametrize("name", SOURCES)
def test_only_the_listed_files_name_a_source_that_has_a_shared_reader(name: str) -> None:
    source = SOURCES[name]
    found = {file for file, code in CODE.items() if re.search(source.names, code, re.MULTILINE)}
    listed = {file for files in source.uses.values() for file in files.split()}
    assert sorted(found - listed) == [], "Use the reader in snippets/shared."
    assert sorted(listed - found) == [], "Remove these files from the list."
