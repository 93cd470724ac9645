"""`pvegen probe` and `pvegen import` describe a running cluster so that its scripts have nothing to do."""

from __future__ import annotations

import time
from collections.abc import Callable

import pytest
from nodes.node import read_unpacked_programs
from sandbox.patience import LONGEST
from sandbox.shells import SHELLS

from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.targets import get_builtin_targets
from scripts import support
from scripts.import_cluster_support import PROBE
from scripts.nodes import ANSWERS, Nodes, describe_nodes, get_node_address, is_quorate

pytestmark = pytest.mark.sandbox


def probe_and_import(nodes: Nodes, shell: str = "dash") -> str:
    """Returns the description imported from the nodes' facts. Asserts that the probe changes nothing."""
    nodes.wait_for_replication()
    facts = []
    for name, box in nodes.node.items():
        before = support.take_snapshot(box)
        done = box.run(PROBE, shell=shell).check()
        assert done.stderr == "" and support.diff_snapshots(before, support.take_snapshot(box)) == []
        facts.append(parse_facts(name, done.stdout.encode()))
    return commented_toml.dump_commented_toml(*import_cluster(facts, get_builtin_targets()))


def test_importing_a_cluster_formed_by_scripts_leaves_nothing_to_do() -> None:
    own = [f'[[node.interface]]\nname = "eth1"\naddress = "10.30.0.{number}/24"' for number in (1, 2)]
    tables = '[time]\nservers = ["10.0.0.9"]\n'
    tables += '[[storage]]\nid = "backup"\ntype = "dir"\npath = "/srv/backup"\ncontent = ["backup"]\nkeep_last = 3\n'
    tables += '[[backup]]\nid = "job1"\nstorage = "backup"\ntime = "21:05"\ndays = ["sat"]\n'
    tables += '[firewall]\nmanagement = ["10.0.5.0/24"]\nallow = ["9100/tcp from 10.0.6.0/24"]\n'
    tables += '[[link]]\nnetwork = "10.30.0.0/24"\npriority = 20'
    text = describe_nodes("pve-9", own, cluster='timezone = "Europe/Moscow"', tables=tables)
    with Nodes(text, more_nics={"eth1": []}) as nodes:
        nodes.form()
        # Scripts enable the firewall permanently only after a confirmation.
        nodes["pve1"].run("pvesh set /cluster/firewall/options --enable 1").check()
        # The link addresses get host names, as the Proxmox VE manual advises.
        for box in nodes.node.values():
            box.run("printf '10.30.0.1 pve1-corosync\\n10.30.0.2 pve2-corosync\\n' >>/etc/hosts").check()
            path = "/etc/pve/corosync.conf /etc/corosync/corosync.conf"
            box.run(
                f"sed -i 's/addr: 10.30.0.\\(.\\)/addr: pve\\1-corosync/' {path} && grep pve2-corosync {path}"
            ).check()
        found = probe_and_import(nodes)
        assert all(line in found for line in ("keep_last = 3", '"sat"', '"9100/tcp from 10.0.6.0/24"')), found
        assert "[[link]]" in found
        nodes.rebuild(found)
        for name in nodes.node:
            assert "# Nothing to do" in nodes.call(name, "check").expect(0).stdout, found


def test_a_cluster_with_ipv6_names_and_links_is_imported_and_keeps_its_names() -> None:
    own = [f'address6 = "fd00:7::{number}/64"' for number in (1, 2)]
    with Nodes(describe_nodes("pve-9", own, tables='[[link]]\nnetwork = "fd00:7::/64"\nnumber = 0')) as nodes:
        nodes.form()
        hosts = "127.0.0.1 localhost\nfd00:7::1 pve1.example.org pve1\nfd00:7::2 pve2.example.org pve2\n"
        for box in nodes.node.values():
            box.put("/etc/hosts", hosts)
            box.run("systemctl restart pve-cluster").check()
        nodes.agree()
        assert "# id: names.ipv6_member" in nodes.call("pve1", "check").expect(78).stdout

        nodes.rebuild(probe_and_import(nodes) + '[web]\nallow = ["10.0.0.1/32"]\n')
        for name, box in nodes.node.items():
            nodes.apply(name).expect(0)
            assert box.read("/etc/hosts") == hosts
        nodes.call("pve1", "verify").expect(0)


@pytest.mark.parametrize("target", ["pve-9", "alt-p10"])
@pytest.mark.parametrize("way", ["routed", "masquerade"])
def test_importing_a_routed_or_masquerading_node_leaves_nothing_to_do(target: str, way: str) -> None:
    """The node has its address on the NIC, has a static route, and forwards the traffic of its guests."""
    own = f"""address_on = "nic"
[[node.bridge]]
name = "vmbr1"
address = "10.90.0.1/24"
{way} = true
[[node.route]]
to = "10.200.0.0/16"
via = "10.0.0.9"
"""
    plain = "auto lo\niface lo inet loopback\nauto eth0\niface eth0 inet static\n\taddress 10.0.0.251/24\n\tgateway 10.0.0.1\n"
    files = {**read_unpacked_programs("firewall"), **({"/etc/network/interfaces": plain} if target == "pve-9" else {})}
    with Nodes(describe_nodes(target, [own]), files=files) as nodes:
        nodes.apply("pve1").expect(0)
        found = probe_and_import(nodes)
        assert all(line in found for line in (f"{way} = true", 'address_on = "nic"', 'via = "10.0.0.9"')), found
        nodes.rebuild(found)
        assert "# Nothing to do" in nodes.call("pve1", "check").expect(0).stdout, found


HANDWRITTEN_INTERFACES = """
auto lo
iface lo inet loopback
iface eth0 inet manual
auto vmbr0
iface vmbr0 inet static
        address 10.0.0.25{0}
        netmask 255.255.255.0
        gateway 10.0.0.1
        # the rack's first switch
        bridge_ports eth0
        bridge_stp off
        bridge_fd 0
"""


@pytest.mark.weekly
@pytest.mark.parametrize(("target", "lacks"), [("pve-9", "pve2")])
def test_importing_a_manually_formed_cluster_leaves_nothing_to_do(target: str, lacks: str) -> None:
    """Its files are equivalent to the generated ones, but spelled differently. /etc/hosts may list only the node
    itself.
    """
    with Nodes(describe_nodes(target, 2)) as nodes:
        for number, box in enumerate(nodes.node.values(), 1):
            hosts = [
                f"{get_node_address(one)} pve{one}.example.org pve{one}" for one in (1, 2) if not lacks or one == number
            ]
            box.put("/etc/hosts", "\n".join(["127.0.0.1 localhost", *hosts, ""]))
            box.put("/etc/network/interfaces", HANDWRITTEN_INTERFACES.replace("{0}", str(number)))
            if target == "alt-p11":
                for path, word in (("sshd_config", "AcceptEnv"), ("ssh_config", "SendEnv")):
                    text = box.read(f"/etc/openssh/{path}")
                    box.put(f"/etc/openssh/{path}", f"{text.rstrip()}\n{word} LC_PVE_TICKET\n")
                box.run("systemctl enable rpcbind; systemctl start rpcbind; systemctl restart sshd").check()
            box.run("systemctl restart pve-cluster; systemctl start pveproxy pvedaemon").check()
        one, two = nodes.node.values()
        one.run("pvecm create mypve").check()
        wait_until(lambda: is_quorate(one))
        two.run(f"pvecm add {get_node_address(1)} --use_ssh 1", answers=ANSWERS).check()
        wait_until(lambda: is_quorate(two))
        for box in nodes.node.values():
            box.run("systemctl enable corosync").check()
        found = probe_and_import(nodes)
        assert ('names = "dns"' in found) == bool(lacks)
        nodes.rebuild(found)
        for name in nodes.node:
            assert "# Nothing to do" in nodes.call(name, "check").expect(0).stdout, found
            nodes.verify(name).expect(0)
        # A newly described setting is still merged into the existing file.
        nodes.rebuild(support.replace_each(found, ('gateway = "10.0.0.1"', 'gateway = "10.0.0.1"\nmtu = 1400')))
        assert "+\tmtu 1400" in nodes.call("pve1", "check").expect(2).stdout


def wait_until(holds: Callable[[], bool]) -> None:
    end = time.monotonic() + 30 * LONGEST
    while not holds():
        assert time.monotonic() < end
        time.sleep(0.2)


def test_the_probe_prints_the_same_output_in_every_shell() -> None:
    with Nodes(describe_nodes("alt-p11", 1)) as nodes:
        found = {name: nodes["pve1"].run(PROBE, shell=name).check() for name in SHELLS}
        assert len({(done.stdout, done.stderr) for done in found.values()}) == 1 and not found["dash"].stderr


def test_the_probe_prints_no_secret() -> None:
    with Nodes(describe_nodes("pve-9", 1)) as nodes:
        box = nodes["pve1"]
        path = "/etc/network/interfaces"
        box.put(
            path,
            box.read(path).replace(
                "bridge-fd 0\n", "bridge-fd 0\n\tpost-up vpn --password hunter2 MASQUERADE\n\twpa-psk hunter2\n"
            ),
        )
        box.put(
            "/etc/pve/storage.cfg",
            "cifs: share\n\tserver 10.0.0.9\n\tshare pve\n\tpassword hunter2\n\tencryption-key hunter2\n",
        )
        box.put("/etc/pve/user.cfg", "user:anna@pve:1:0:Anna::anna@example.org:On call:x!hunter2:\n")
        box.put(
            "/etc/pve/domains.cfg",
            "openid: sso\n\tclient-id pve\n\tclient-key hunter2\n\ttfa type=yubico,key=hunter2\n",
        )
        box.put(
            "/etc/pve/datacenter.cfg", "#password%3A hunter2\nkeyboard: de\nhttp_proxy: http://me:hunter2@proxy:3128\n"
        )
        output = box.run(PROBE).check().stdout
        assert all(line in output for line in ("realm client-id pve\n", "option keyboard: de\n", ":On call\n"))
        assert "storage server 10.0.0.9" in output and "configured vmbr0 further masquerading" in output
        assert "hunter2" not in output and box.read("/root/.ssh/id_rsa").splitlines()[3] not in output
