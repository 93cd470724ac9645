"""/etc/network/interfaces.new stops only a network change, and a refused run says how to revoke access anyway."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.account_support import declare_account

from scripts.nodes import Nodes, describe_nodes
from scripts.workstation import SSHWorkstation

pytestmark = pytest.mark.sandbox

PENDING = "/etc/network/interfaces.new"
USER = '[[user]]\nname = "anna@pam"\n'
EXCLUSIVE = '[exclusive]\ntables = ["user"]\n'
# The tables before and after the revocation, and a command that succeeds while the access remains.
REVOCATIONS = {
    "access": (USER, f"{USER}enable = false\n", "grep ^user:anna@pam:1 /etc/pve/user.cfg"),
    "exclusive": (USER + EXCLUSIVE, EXCLUSIVE, "grep anna@pam /etc/pve/user.cfg"),
    "accounts": (declare_account("anna"), "", "grep '^anna:.*::$' /etc/shadow"),
}


def describe(tables: str, count: int = 1, mtu: int = 1500) -> str:
    return describe_nodes("pve-9", count, tables=tables).replace("[network]", f"[network]\nmtu = {mtu}")


@pytest.mark.parametrize("step", REVOCATIONS)
def test_only_a_network_change_is_refused_and_the_advice_revokes(step: str) -> None:
    before, after, has_access = REVOCATIONS[step]
    with Nodes(describe(before)) as nodes:
        box = nodes["pve1"]
        nodes.apply("pve1").expect(0)
        box.put(PENDING, "# pending\n")
        for action in ("apply", "verify"):
            assert PENDING in box.run(f"sh /root/pve1.sh {action} --only bridge").check().stdout
        nodes.rebuild(describe(after, mtu=1400))
        refused = nodes.apply("pve1").expect(78)
        assert refused.failure_ids == ["net.no_new", "need.revocation"] and box.run(has_access).status == 0
        (command,) = re.findall(r"# TODO .*?: (sh .*)", refused.stdout)
        box.run(f"cd /root && {command}").check()
        assert box.run(has_access).status == 1 and box.read(PENDING) == "# pending\n"


@pytest.mark.weekly
@pytest.mark.parametrize("step", ["access", "exclusive"])
def test_the_workstation_advises_the_step_when_another_node_refuses(step: str, tmp_path: Path) -> None:
    before, after, has_access = REVOCATIONS[step]
    with Nodes(describe(before, 2), key=False) as nodes:
        workstation = SSHWorkstation(nodes, tmp_path)
        assert workstation.pvegen("apply", "--no-lint", "--yes").returncode == 0
        nodes["pve2"].put(PENDING, "# pending\n")
        (tmp_path / "cluster.toml").write_text(describe(after, 2, mtu=1400))
        refused = workstation.pvegen("apply", "--no-lint", "--yes")
        assert refused.returncode == 1 and f"pvegen apply --no-lint --only {step}" in refused.stdout + refused.stderr
        revoked = workstation.pvegen("apply", "--no-lint", "--only", step, "--yes", "--allow-removals")
        assert revoked.returncode == 0 and nodes["pve1"].run(has_access).status == 1
