"""The example company.toml on three fresh nodes: every node ends up as described."""

from __future__ import annotations

import re

import pytest

from scripts import support
from scripts.nodes import LIMITS, Nodes

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]

COMPANY = (support.EXAMPLES / "company.toml").read_text("utf-8")
REWRITTEN = "pvesm set guests --disable 0; pveum groupmod admins --comment 'Run the cluster'; pvesh set /cluster/options --language en"


def adapt_example() -> str:
    """Returns the example, adapted to nodes without bonds and DNS. Its firewall is tested separately."""
    text = COMPANY[: COMPANY.index("[firewall]")]
    text = re.sub(r"\[\[network.bond\]\].*?\n\n", "", text, flags=re.DOTALL)
    text = re.sub(r"\[time\]\n.*?\n\n", "", text, flags=re.DOTALL)
    text = re.sub(r"(nameservers|search) = .*\n", "", text)
    text = re.sub(r"(10\.0\.0|10\.10\.10)\.1([123])/24", r"\1.25\2/24", text)
    limits = "".join(f"{name} = {value}\n" for name, value in LIMITS.items())
    return (
        text.replace('nic = "bond0"', f'nic = "eth0"\n[limits]\n{limits}')
        .replace("eno3", "eth1")
        .replace("mtu = 9000\n", "")
    )


def form_cluster(nodes: Nodes) -> None:
    """Forms the cluster and sets the secrets, which the description does not contain."""
    for box in nodes.node.values():
        for tool in ("mount.nfs", "proxmox-backup-client"):
            box.put(f"/usr/sbin/{tool}", "#!/bin/sh\n", 0o755)
    nodes.form()
    first = nodes["pve1"]
    support.run(first, "secret", "storage/pbs", "--password-fd", "0", stdin="secret\n").expect(0)
    support.run(first, "secret", "token/monitor@pve!prometheus", "--token-file", "/root/token").expect(0)


def test_the_company_example_forms_a_cluster_that_passes_verify() -> None:
    with Nodes(adapt_example(), more_nics={"eth1": []}) as nodes:
        form_cluster(nodes)
        # The web interface has rewritten every file, on another node.
        nodes["pve3"].run(REWRITTEN).check()
        nodes.assert_healthy()
        users = nodes["pve2"].read("/etc/pve/user.cfg")
        assert "acl:1:/:@operators:Operator:" in users and "group:operators:ivan@corp:" in users
