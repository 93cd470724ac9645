"""At a real console, a firewall change is confirmed on the same terminal, also under all_nodes.sh."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.messages import has_script_message

from scripts import support
from scripts.firewall_support import CLUSTER_FW, QUESTION, TRIAL, at_real_console
from scripts.medium import ALL_NODES, Medium
from scripts.nodes import ANSWERS, Nodes, describe_plain_nodes

pytestmark = pytest.mark.sandbox

FIREWALL = '[firewall]\nmanagement = ["10.0.0.0/24"]\n'
DROP_SSH = 'type = "in"\naction = "DROP"\nmacro = "SSH"\nsource = "{source}"\n'
OWN_RULE = "[[node.firewall.rule]]\n" + DROP_SSH.format(source="10.0.7.0/24")
CLUSTER_RULE = "[[firewall.rule]]\n" + DROP_SSH.format(source="10.0.8.0/24")
APPLY_EDITED = at_real_console("sh /root/edited.sh apply --only firewall")


def describe(tables: str) -> str:
    return describe_plain_nodes("pve-9", ["", OWN_RULE], tables=tables)


def test_one_console_keeps_a_change_only_after_working_logins_and_a_yes(tmp_path: Path) -> None:
    with Nodes(describe(FIREWALL), system="pve-9:iso-lvm") as nodes:
        first = nodes["pve1"]
        medium = Medium(first, tmp_path)
        medium.carry(describe(FIREWALL))
        output = medium.run(0, at_real_console(f"{ALL_NODES} apply"), ANSWERS)
        assert output.endswith("As described, and no fault was found: pve1, pve2.")
        assert (output.count("Type yes"), output.count(QUESTION)) == (3, 2)
        assert "10.0.7.0/24" in first.read("/etc/pve/nodes/pve2/host.fw")
        before = first.read(CLUSTER_FW)
        assert "enable: 1" in before

        first.put(support.PLACE, support.build(describe(FIREWALL + CLUSTER_RULE))["pve1"])
        support.edit(first, ("firewall_answer_minutes=5", "firewall_answer_minutes=0"), to="/root/edited.sh")
        output = medium.run(1, APPLY_EDITED, {"Type yes": None})
        assert QUESTION in output and has_script_message(output, "firewall.declined")
        assert first.read(CLUSTER_FW) == before and not first.exists(TRIAL)

        # The mock of pve-firewall filters nothing, so sshd stops listening as the rules are loaded.
        loaded = "wait_for_firewall_confirmation() {\n"
        support.edit(first, (loaded, f"{loaded}systemctl stop ssh\n"), to="/root/edited.sh")
        output = medium.run(1, APPLY_EDITED)
        assert QUESTION not in output and has_script_message(output, "firewall.login_lost")
        assert has_script_message(output, "login.subject_between", source="pve2", target="pve1")
        assert first.read(CLUSTER_FW) == before and not first.exists(TRIAL)
