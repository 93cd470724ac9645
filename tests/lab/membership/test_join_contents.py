"""The keys and storages that a join carries into a real cluster, and a reinstalled first node beside its creator."""

import re
from pathlib import Path

import pytest
from helpers.account_support import make_key
from helpers.messages import has_script_message
from scripts.join_storages_support import LOCAL, ZFS
from scripts.nodes import PASSWORD

from lab.cluster import Lab
from lab.descriptions import PVE, description
from lab.offboarding import Administrator

pytestmark = [pytest.mark.lab, pytest.mark.real]

# The lab has no ZFS. These programs answer as for a healthy, imported pool.
ZPOOL = """#!/bin/sh
case $* in
    *health,capacity*) printf 'ONLINE\\t1%%\\n' ;;
    list*) echo rpool ;;
    status*) printf '%s\\n' '  pool: rpool' ' state: ONLINE' 'errors: No known data errors' ;;
esac
"""
ZFS_PROGRAM = """#!/bin/sh
case $* in
    *mountpoint*) echo /rpool/data ;;
    *available,used*) printf '%s\\n' 1000000000 1000 ;;
esac
"""
FIREWALL = "[OPTIONS]\nenable: 1\n"


def test_a_node_with_a_foreign_key_and_another_storage_joins(tmp_path: Path) -> None:
    supplier = make_key("supplier")
    with Lab(description(PVE, 2)) as nodes:
        member, joiner = nodes["pve1"], nodes["pve2"]
        joiner.put("/usr/sbin/zpool", ZPOOL, 0o755)
        joiner.put("/usr/sbin/zfs", ZFS_PROGRAM, 0o755)
        joiner.put("/etc/pve/storage.cfg", LOCAL + ZFS)
        joiner.run("cat >>/root/.ssh/authorized_keys", stdin=f"{supplier}\n").check()
        nodes.connect_workstation()
        administrator = Administrator(nodes, tmp_path)

        # Fresh nodes need no --new-cluster, although pve1 cannot log in to pve2.
        nodes.apply("pve1").expect(0)
        applied = administrator.run(0, "apply", "--yes")
        output = " ".join(applied.stdout.split())
        assert has_script_message(output, "join.keys_left_out") and "(supplier)" in output
        assert output.count("root-key/") == 1, "only that key is neither the node's own nor that of the login"
        assert has_script_message(output, "join.storage_kept", id="local-zfs")

        nodes.until_whole()
        assert supplier not in member.read("/etc/pve/priv/authorized_keys")
        assert joiner.read("/var/lib/pvegen/mypve/earlier-root-keys") == f"{supplier}\n"
        assert not joiner.exists("/root/.ssh/authorized_keys2")
        assert re.search(r"local-zfs +zfspool +active", joiner.run("pvesm status", timeout=120).check().stdout)
        assert re.search(r"local-zfs +zfspool +disabled", member.run("pvesm status", timeout=120).check().stdout)


def assert_twin_is_refused(nodes: Lab) -> None:
    nodes.call("pve1", "plan", "/root/plan").expect(2)
    assert has_script_message(nodes["pve1"].read("/root/plan"), "create.unknown", names="pve2")
    asked = nodes["pve1"].run("sh /root/pve1.sh apply --ask", answers={"Type yes": "no"}, timeout=400)
    assert has_script_message(" ".join(asked.stdout.partition("Type yes")[0].split()), "create.unknown"), str(asked)
    for options in ((), ("--plan", "/root/plan")):
        assert has_script_message(nodes.apply("pve1", *options).expect(78).stdout, "create.may_run", names="pve2")
    assert not nodes["pve1"].exists("/etc/pve/corosync.conf")


def test_a_reinstalled_first_node_creates_no_twin_when_only_the_creator_answers() -> None:
    text = description(PVE, 2)
    with Lab(text, password_login=True) as nodes:
        creator = nodes["pve2"]
        creator.run("pvecm create mypve --link0 10.0.0.12", timeout=120).check()
        nodes.until_whole("pve2")
        nodes.until(lambda: creator.run("touch /etc/pve/ready").status == 0, "the creator accepts a join")
        answers = {"(yes/no": "yes", "assword": PASSWORD}
        nodes["pve1"].run("pvecm add 10.0.0.12 --link0 10.0.0.11", answers=answers, timeout=300).check()
        nodes.until_whole()
        creator.put("/etc/pve/firewall/cluster.fw", FIREWALL)
        nodes.until(lambda: "PVEFW-INPUT" in creator.run("iptables-save").stdout, "the firewall is active", 120)

        nodes.reinstall("pve1", text)
        # Only the login is missing: the host key is known, and the certificate is that of a fresh node.
        nodes["pve1"].run("ssh-keyscan 10.0.0.12 >/root/.ssh/known_hosts").check()
        assert creator.run("openssl x509 -noout -serial </etc/pve/local/pve-ssl.pem").stdout == "serial=01\n"
        assert_twin_is_refused(nodes)

        creator.run("pve-firewall stop", timeout=120).check()
        assert "PVEFW-INPUT" not in creator.run("iptables-save").stdout
        assert_twin_is_refused(nodes)
