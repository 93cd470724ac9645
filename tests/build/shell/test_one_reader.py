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
PRINTS = "names it in a command that it prints for the administrator"
CHANGE = "pvegen/runbook/change/shell"
SOURCES = {
    "section files and user.cfg": Source(
        r"\.cfg\b|/etc/pve/(ha|mapping)/",
        {
            FEEDS: f"""access/realm-users.sh disks/empty-disks.guests.sh membership/join-storages.sh
                collections/sdn.pending.sh collections/sdn_changes.awk health/ha-health.sh membership/joining.quorum.sh
                collections/ha-guests.sh collections/replication-jobs.sh secrets/notification-secrets.sh
                membership/joining.sh objects/objects.values.sh storage/storage-health.sh health/health.sh
                acme/acme-orders.sh {CHANGE}/gone.sh {CHANGE}/named.sh {CHANGE}/replication.sh pvegen/probe/probe.sh
                firewall/firewall.traffic.sh objects/dropped.runtime.sh objects/dropped.awk jobs/backup-results.sh
                files/hooks.host.sh""",
            "names objects by their file, for cluster_values": """acme/acme-credentials.sh
                acme/acme-domains.sh acme/acme.sh objects/cluster.sh guests/references.sh
                objects/objects.comparison.sh objects/objects.present-values.sh collections/prerequisites.sh
                secrets/secret-command.sh exclusive/exclusive.listing.sh exclusive/deleted-objects.sh
                objects/other_objects.awk exclusive/verdicts.awk
                exclusive/exclusive.effects.sh objects/objects.deleted-keys.sh collections/objects.fragment.sh""",
            HANDLES: "probe/options.awk collections/sdn.sh recovery/copies.sh update/inspect/health.sh",
            "names GRUB's files": """kernel/kernel.sh secrets/filter.runtime.sh
                kernel/boot-files.host.sh pvegen/tables/kernel/probe.sh kernel/kernel.effect.sh
                kernel/kernel-pin.sh kernel/undo-pin.host.change.sh kernel/kept-settings.host.sh
                guard/boot-entries.host.sh guard/boot.host.change.sh install/boot.sh""",
            "reads how guests migrate from datacenter.cfg, which has no sections": "guard/logins.host.sh",
            PRINTS: f"{CHANGE}/clean.sh",
            "tests whether HA's command queue is empty": "update/inspect/ha.sh",
            "searches all files for an address": "network/users.runtime.sh",
            "reads other formats: cloud.cfg and shadow.cfg": "node/names.runtime.sh secrets/secrets.sh install/host.sh",
        },
    ),
    "members": Source(
        r"\.members\b|(^ *|\$\(|[|;&!{] |\b(if|then|do) )members( [|>]|[);]|$)",
        {
            FEEDS: """membership/joining.sh membership/joining.quorum.sh membership/quorum.sh watch/watch.check.sh
                recovery/diagnosis.sh""",
            HANDLES: "update/inspect/cluster.sh secrets/failed-queries.fragment.sh",
            "sends it to the workstation": "engine/output/receipt.runtime.sh pvegen/remote/programs/members.sh",
        },
    ),
    "the state of corosync": Source(
        r"corosync-(quorumtool|cmapctl)|(?<!: )pvecm (status|nodes)",
        {
            FEEDS: f"""membership/links.sh membership/membership.sh qdevice/qdevice.sh
                network/carrier.sh {CHANGE}/links.sh {CHANGE}/votes.sh""",
            "searches the node list for a name or an address": "recovery/quorum.sh",
        },
    ),
    "corosync.conf": Source(
        r"/corosync\.conf|\$member_file|\$conf\b",
        {
            FEEDS: f"""membership/creating.sh membership/joining.sh membership/join-by-api.sh membership/quorum-options.sh
                node/unmanaged-hosts.sh qdevice_host.sh membership/member.runtime.sh recovery/restore-checks.sh
                update/inspect/identity.sh kernel/sysctl.sh {CHANGE}/frame.sh {CHANGE}/prepare.sh {CHANGE}/votes.sh""",
            HANDLES: """membership/membership.sh membership/cluster-state.change.sh recovery/diagnosis.sh
                node/sysconfig.sh compat/old-findings.sh engine/rollback.runtime.sh all_nodes/members.sh
                update/inspect/cluster.sh pvegen/remote/programs/greet.sh install/host.sh
                membership/quorum.sh membership/stub.step.sh node/services.step.sh recovery/restore.sh""",
            "has a guest's configuration in $conf": "recovery/guests.sh",
            "edits it, and checks the result with the shared reader": f"{CHANGE}/links.sh",
            "sends it to the workstation": "pvegen/probe/probe.sh pvegen/remote/programs/members.sh",
        },
    ),
    "the state of HA": Source(
        r"(?<!\w)(manager|lrm)_status|(?<!: )(?<!\()ha-manager (status|config)",
        {
            PRINTS: f"{CHANGE}/clean.sh",
            HANDLES: f"{CHANGE}/node_files.sh",
            FEEDS: "membership/joining.quorum.sh",
            "names a path of the API": "membership/join-by-api.sh",
            "leaves it out of a checksum": "pvegen/remote/programs/applied_state.sh",
        },
    ),
    "guest configurations": Source(
        r"qemu-server|/lxc/|/etc/pve/(nodes|local)/\S*\.conf\b",
        {
            FEEDS: f"""exclusive/exclusive.listing.sh update/inspect/guests.sh recovery/guests.sh {CHANGE}/migrate.sh
                firewall/firewall.traffic.sh guests/references.sh guests/orphaned-guests.sh pvegen/probe/records.sh
                health/ha-health.sh firewall/bridges/bridge-filter.sh""",
            HANDLES: "engine/rollback.runtime.sh membership/join-by-api.sh jobs/backup-results.sh jobs/pruning.sh",
            "names a path of the API": "update/inspect/ha.sh",
        },
    ),
    "the last applied script": Source(
        r"newest\.sh",
        {
            FEEDS: """objects/dropped.runtime.sh copies/copy.limit.sh compat/realm-users.runtime.sh guests/references.sh
                network/none/earlier-script.runtime.sh network/none/no-network.runtime.change.sh watch/timer.change.sh
                watch/watch.change.sh compat/old-format.runtime.sh""",
            HANDLES: """all_nodes/nodes.sh copies/copy.change.sh engine/builds.runtime.change.sh watch/timer.sh
                pvegen/remote/programs/applied_state.sh console/scripts.runtime.sh update/change/upgrade.sh""",
            "reads its target, for which no reader is linked": "update/inspect/node-script.sh",
            "runs it": "engine/builds.runtime.sh update/inspect/power.sh",
            "is the probe's reader": "pvegen/probe/applied_script.sh",
        },
    ),
    "TAP": Source(
        r"(?<!point ')not ok|Subtest|Bail out|\$\{?tap\b",
        {
            FEEDS: """collections/sdn.pending.sh engine/main.runtime.sh engine/output/receipt.runtime.sh
                engine/plans/plan-file.runtime.sh engine/remaining-access.runtime.sh""",
            "shows each step as it begins, which awk's input buffer would delay": "all_nodes/progress.sh",
            "reads the points of receipts, which have no numbers": "console/prompts.runtime.sh",
            "tests whether it already has a note": "accounts/key-files.host.sh",
            "writes it": """watch/watch.report.sh qdevice_host.sh engine/exit.runtime.sh
                engine/output/tap.runtime.sh""",
        },
    ),
}
COMMENT = re.compile(r"\{!#(?s:.*?)#!\}|^\s*#.*", re.MULTILINE)
CODE = {
    path.relative_to(ROOT).as_posix().removeprefix("snippets/"): COMMENT.sub("", path.read_text("utf-8"))
    for folder in ("snippets", "pvegen")
    for path in (ROOT / folder).rglob("*")
    if path.suffix in (".sh", ".awk") and (path.parent.name, path.suffix) != ("shared", ".sh")
}


@pytest.mark.not_quick
@pytest.mark.parametrize("name", SOURCES)
def test_only_the_listed_files_name_a_source_that_has_a_shared_reader(name: str) -> None:
    source = SOURCES[name]
    found = {file for file, code in CODE.items() if re.search(source.names, code, re.MULTILINE)}
    listed = {file for files in source.uses.values() for file in files.split()}
    assert sorted(found - listed) == [], "Use the reader in snippets/shared."
    assert sorted(listed - found) == [], "Remove these files from the list."
