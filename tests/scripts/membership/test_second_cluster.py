"""A node that has created a cluster keeps its first certificate, so only corosync's port distinguishes it."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.messages import has_script_message
from helpers.terminal import Terminal

from scripts.join_support import drop_arriving_udp
from scripts.nodes import Nodes, describe_plain_nodes
from scripts.workstation import SSHWorkstation

pytestmark = pytest.mark.sandbox


def test_beside_a_node_that_may_run_corosync_only_a_question_allows_a_new_cluster(tmp_path: Path) -> None:
    with Nodes(describe_plain_nodes("pve-9", 2), system="pve-9:iso-lvm") as nodes:
        workstation = SSHWorkstation(nodes, tmp_path)
        nodes["pve2"].put("/etc/pve/priv/authorized_keys", "", 0o600)
        with drop_arriving_udp(nodes["pve2"], "10.0.0.251"):
            command = ("apply", "--no-lint", "--node", "pve1")
            refused = workstation.pvegen(*command, "--yes")
            assert has_script_message(" ".join(refused.stdout.split()), "create.may_run", names="pve2"), refused
            assert refused.returncode != 0 and not nodes["pve1"].exists("/etc/pve/corosync.conf")

            with Terminal(workstation.words(*command), tmp_path, workstation.env, timeout=300) as terminal:
                terminal.answer("Type yes: ", "yes\n")
                terminal.finish()
        above_question = " ".join(" ".join(terminal.lines).split()).partition("Type yes")[0]
        assert has_script_message(above_question, "create.unknown", names="pve2")
        assert nodes["pve1"].exists("/etc/pve/corosync.conf"), terminal.lines
