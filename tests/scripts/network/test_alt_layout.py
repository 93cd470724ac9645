"""The places where ALT's packages differ from Debian's: ifupdown2's files, etcnet's ifup, and no daily job."""

from __future__ import annotations

from pathlib import Path

import pytest
from sandbox import Sandbox
from sandbox.systems import load_system

from scripts import support
from scripts.acme_support import ACCOUNT, BY_HTTP, make_certificate
from scripts.nodes import describe_nodes

pytestmark = pytest.mark.sandbox
CERTIFICATE = "/etc/pve/local/pveproxy-ssl.pem"
# ALT builds ifupdown2 with Proxmox's patches, one of which keeps the ports of guests.
KEEP_GUEST_PORTS = """
file=/usr/lib/python3/site-packages/ifupdown2/addons/bridge.py
sed -i "/condone_regex)$/{n;s/return None/return re.compile('^(tap|veth|fwpr)')/}" $file && grep -q 'tap|veth' $file
"""
INTERFACES = """\
auto lo
iface lo inet loopback

iface eth0 inet manual

allow-hotplug eth1
iface eth1 inet static
\taddress 10.1.0.251/24

auto vmbr0
iface vmbr0 inet static
\taddress 10.0.0.251/24
\tgateway 10.0.0.1
\tbridge-ports eth0
\tbridge-stp off
\tbridge-fd 0
"""


@pytest.mark.weekly
def test_a_network_change_on_p11_keeps_the_guests_and_uses_the_ifup_of_ifupdown2() -> None:
    text = describe_nodes("alt-p11", ['[[node.interface]]\nname = "eth1"\naddress = "10.2.0.251/24"'])
    held = [unit for unit in load_system("alt-p11").units if unit != "networking"]
    files = {"/etc/network/interfaces": (INTERFACES.encode(), 0o644)}
    with Sandbox("alt-p11", "pve1", {"eth0": [], "eth1": []}, held=held, files=files, real_network=True) as box:
        assert not box.exists("/usr/share/ifupdown2/addons") and box.run("/usr/sbin/ifup eth1").status == 1
        box.run(KEEP_GUEST_PORTS).check()
        box.run(
            "ifup eth1 && ip link add tap100i0 type veth peer name x && ip link set tap100i0 master vmbr0 up"
        ).check()
        box.put(support.PLACE, support.build(text)["pve1"])
        support.run(box, "apply", "--only", "bridge").expect(0)
        assert "10.2.0.251" in box.run("ip address show eth1").stdout
        assert "master vmbr0" in box.run("ip link show tap100i0").stdout
        box.run("ip link del tap100i0").check()
        support.run(box, "rollback", tap=False).expect(0)
        assert "10.1.0.251" in box.run("ip address show eth1").stdout


@pytest.mark.weekly
def test_a_timer_renews_the_acme_certificate_on_alt_linux(tmp_path: Path) -> None:
    text = support.ONE.format(target="alt-p11") + BY_HTTP + ACCOUNT
    assert "want_acme_renewal" not in support.build(text.replace("alt-p11", "pve-9"))["pve1"]
    with Sandbox("alt-p11", hostname="pve1") as box:
        box.put(support.PLACE, support.build(text)["pve1"])
        support.apply(box).expect(0)
        box.run("systemctl is-active pvegen-acme-renew.timer").check()
        assert "Warning" not in support.run(box, "verify", "--from", "acme-certificate").expect(0).stdout
        box.forget_calls()
        box.run("systemctl start pvegen-acme-renew.service").check()
        assert box.calls("pvenode") == []
        box.put(CERTIFICATE, make_certificate(tmp_path, "pve1.example.org", days=29)[0])
        box.run("systemctl start pvegen-acme-renew.service").check()
        box.run(f"openssl x509 -noout -checkend {80 * 86400} -in {CERTIFICATE}").check()
        box.run("systemctl disable pvegen-acme-renew.timer").check()
        assert "# id: unit.not_enabled" in support.run(box, "verify", "--only", "acme-renewal").expect(1).stdout
