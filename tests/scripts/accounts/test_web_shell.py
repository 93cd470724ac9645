"""Another node's shell in the web interface is a console, and an administrator's hop is not. sshd and ss are real."""

from __future__ import annotations

import shlex

import pytest
from helpers.account_support import format_table, make_key
from helpers.messages import has_script_message

from scripts import support
from scripts.all_nodes.test_all_nodes import describe, nodes  # noqa: F401 (a fixture)
from scripts.guard.test_real_logins import JOURNALCTL
from scripts.login_support import OPTIONS
from scripts.nodes import Nodes, get_node_address

pytestmark = pytest.mark.sandbox

APPLY = "sh /root/pve2.sh apply --only root-keys --tap"


def format_login(number: int, command: str) -> str:
    return f"ssh {OPTIONS} -e none -tt -i /root/.ssh/id_rsa root@{get_node_address(number)} -- {shlex.quote(command)}"


def test_a_key_is_revoked_from_the_web_interface_but_not_through_a_hop(nodes: Nodes) -> None:  # noqa: F811
    first, second, key = nodes["pve1"], nodes["pve2"], make_key("leaver")
    second.put("/usr/sbin/journalctl", JOURNALCTL, 0o755)
    second.put("/root/pve2.sh", support.build(describe(format_table("[ssh]", root_keys=[key])))["pve2"])
    second.run(APPLY, timeout=300).check()
    second.put("/root/pve2.sh", support.build(describe() + format_table("[ssh]", root_keys=[make_key("anna")]))["pve2"])
    shell = format_login(2, APPLY)

    hop = first.run(format_login(1, shell), timeout=300)
    assert has_script_message(hop.stdout, "login.key") and key in second.read("/root/.ssh/authorized_keys"), hop

    # The mock of termproxy is only a parent with that name.
    first.run(f"cp /bin/dash /tmp/termproxy && /tmp/termproxy -c {shlex.quote(f'{shell}; exit')}", timeout=300).check()
    assert key not in second.read("/root/.ssh/authorized_keys")
