"""`dead_cluster.sh`, `change.sh` and drift detection on real Proxmox VE, when nodes and links fail."""

from __future__ import annotations

import json
import re

import pytest
from scripts import support
from scripts.scheduled_check_support import WATCH, run_scheduled_check

from lab import real, states
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import description
from lab.node import Node
from pvegen import targets
from pvegen.compose.auxiliary import DEAD_CLUSTER, plan_auxiliary_scripts
from pvegen.runbook.change import render_change_runbook
from pvegen.runbook.change.steps import SCRIPT

pytestmark = [pytest.mark.lab, pytest.mark.real]

LINK = '[[link]]\nnetwork = "10.1.0.0/24"\n'
SECOND_NIC = '[[node.interface]]\nname = "eth1"\naddress = "10.1.0.{}/24"\n'
CREATE_VM = "qm create {} --kvm 0 --memory 64"
MAILBOX = "/run/mailbox"


def describe(count: int, tables: str = "") -> str:
    """Describes nodes that have a second NIC."""
    return description(real.get_target(), [SECOND_NIC.format(number) for number in range(1, count + 1)], tables=tables)


def open_cluster(text: str) -> Lab:
    """Returns three nodes with one corosync link, and with the NICs and scripts of this description."""
    return Lab(text, state=states.state(description(real.get_target(), 3), states.formed_by_pvecm))


def install_change(node: Node, old: str, new: str) -> None:
    made = render_change_runbook(
        support.load_view(old), support.load_view(new), targets.load_builtin_target(real.get_target()), [], [], {}
    )
    node.put(f"/root/{SCRIPT}", made[SCRIPT])


def run(node: Node, command: str) -> str:
    return node.run(f"cd /root; {command}", timeout=300).check().stdout


def get_ha_status(node: Node, resource: str) -> tuple[str, str]:
    """Returns the node and the state that the HA manager has for a resource."""
    status = json.loads(node.run("cat /etc/pve/ha/manager_status").stdout or "{}")
    found = status.get("service_status", {}).get(resource, {})
    return found.get("node", ""), found.get("state", "")


def test_frozen_ha_guest_of_a_lost_node_is_recovered_and_links_can_change() -> None:
    """The frozen HA guest of a lost node is taken over, and the node's last LRM status does not block a link change."""
    with open_cluster(describe(3)) as nodes:
        pve1, pve2, pve3 = nodes.node.values()
        nodes.until_whole()
        run(pve3, CREATE_VM.format(100) + " && ha-manager add vm:100")
        nodes.until(lambda: pve3.exists("/run/qemu-server/100.pid"), "HA has started the guest", 180, every=2)
        pve3.run("systemctl --no-block reboot")
        pve3.until_down(240)
        assert get_ha_status(pve1, "vm:100") == ("pve3", "freeze")

        pve1.put(
            f"/root/{DEAD_CLUSTER}",
            support.get_renderer().render_auxiliary_script(
                DEAD_CLUSTER, plan_auxiliary_scripts(nodes.view)[DEAD_CLUSTER]
            ),
        )
        nodes.until(lambda: '"online": 0' in pve1.read("/etc/pve/.members"), "pve3 is offline")
        assert "100  HA does not recover it: it is frozen" in run(pve1, f"sh {DEAD_CLUSTER} guests pve3")
        output = run(pve1, f"sh {DEAD_CLUSTER} guests pve3 100")
        assert "100  is here now" in output and "still lists" not in output
        run(pve1, re.findall("ha-manager set .*", output)[0])
        nodes.until(lambda: pve1.exists("/run/qemu-server/100.pid"), "HA has started the guest on pve1", 180, every=2)
        assert get_ha_status(pve1, "vm:100") == ("pve1", "started")

        pve1.run("pvecm delnode pve3")
        assert json.loads(pve1.read("/etc/pve/nodes/pve3/lrm_status"))["mode"] == "restart"
        for number, node in enumerate((pve1, pve2), 1):
            run(node, f"ip address add 10.1.0.{number}/24 dev eth1 && ip link set eth1 up")
        install_change(pve1, describe(2), describe(2, LINK))
        outputs = [run(pve1, f"sh {SCRIPT} {step}") for step in (2, 3, 4)]
        assert "All steps are done" in outputs[-1]


def test_proxmox_ve_accepts_the_migration_commands_that_change_sh_prints(lab: MakeLab) -> None:
    text = description(real.get_target(), 3)
    nodes = lab(text, states.formed_by_pvecm)
    pve1, pve3 = nodes["pve1"], nodes["pve3"]
    nodes.until_whole()
    run(pve3, "pvesm add dir shared --path /srv/shared --shared 1 --content rootdir")
    run(pve3, "pvesh create /cluster/mapping/usb --id key --map node=pve1,id=1234:5678 --map node=pve3,id=1234:5678")
    # The lab has neither USB devices nor LXC, so these settings are written directly.
    run(pve3, CREATE_VM.format(100) + " && qm start 100 && echo 'usb0: mapping=key' >>/etc/pve/qemu-server/100.conf")
    pve3.put(
        "/root/200.conf",
        "rootfs: shared:200/vm-200-disk-0.raw,size=1M\nmp0: /srv,mp=/media\narch: amd64\nostype: debian\n",
    )
    run(
        pve3,
        "cat 200.conf >/etc/pve/lxc/200.conf; mkdir -p /srv/shared/images/200; truncate -s 1M /srv/shared/images/200/vm-200-disk-0.raw",
    )
    pve3.put("/usr/bin/lxc-start", "#!/bin/sh\necho 6.0.0\n", 0o755)  # "pct set" asks it for its version
    for command, fault in {
        "qm migrate 100 pve1 --online": "mapped devices",
        "pct migrate 200 pve1 --restart": "local bind mount point",
    }.items():
        refused = pve3.run(command, timeout=120)
        assert refused.status != 0 and fault in refused.stdout + refused.stderr

    install_change(pve3, text, description(real.get_target(), 2))
    advice = run(pve3, f"sh {SCRIPT} leaving pve3")
    assert "qm shutdown 100; qm migrate 100 pve1;" in advice
    run(pve3, "qm stop 100")  # it has no operating system that could shut down
    for command in re.findall(r"(?:qm|pct) migrate [^;\n]*|pct set \S+ --mp0 \S+shared=1", advice):
        run(pve3, command)
    assert pve1.exists("/etc/pve/qemu-server/100.conf") and pve1.exists("/etc/pve/lxc/200.conf")
    assert run(pve3, f"sh {SCRIPT} leaving pve3") == "Nothing is left on pve3.\n"


def take_mail(node: Node) -> tuple[str, str]:
    """Runs a scheduled check, and returns the subject and the text of its mail; empty strings if it sends none."""
    node.put(MAILBOX, "")
    run_scheduled_check(node)
    mail = node.read(MAILBOX)
    return "".join(re.findall("(?m)^Subject: (.*)", mail)), " ".join(mail.split())


def test_scheduled_check_reports_a_dead_link_an_offline_node_and_lost_quorum() -> None:
    watched = describe(3, LINK + WATCH)
    with open_cluster(watched) as nodes:
        pve1, pve2, pve3 = nodes.node.values()
        nodes.until_whole()
        for number, node in enumerate((pve2, pve3), 2):
            run(node, f"ip address add 10.1.0.{number}/24 dev eth1 && ip link set eth1 up")
        nodes.apply("pve1").expect(0)
        install_change(pve1, describe(3), watched)
        run(pve1, f"sh {SCRIPT} 3")
        pve1.put("/usr/sbin/sendmail", f"#!/bin/sh\ncat >>{MAILBOX}\n", 0o755)
        pve1.put("/usr/sbin/mailq", "#!/bin/sh\n", 0o755)
        assert take_mail(pve1) == ("", "")

        pve2.unplug("eth1")
        nodes.until(
            lambda: "= 0" in run(pve1, "corosync-cmapctl -m stats -g stats.knet.node2.link1.connected"),
            "link 1 is down",
        )
        subject, text = take_mail(pve1)
        assert subject == "pve1 (mypve): link 1 to pve2 is down" and "apply" not in text, text

        pve3.cut_power()
        nodes.until(lambda: '"online": 0' in pve1.read("/etc/pve/.members"), "pve3 is offline")
        subject, text = take_mail(pve1)
        assert subject == "pve1 (mypve): pve3 is offline" and "apply" not in text, text

        pve2.cut_power()
        nodes.until(lambda: '"quorate": 0' in pve1.read("/etc/pve/.members"), "quorum is lost")
        subject, text = take_mail(pve1)
        assert subject == "pve1 (mypve): pve1 has no quorum, pve2 is offline" and "apply" not in text, text

        run(pve1, "pvecm expected 1")
        nodes.until(lambda: '"quorate": 1' in pve1.read("/etc/pve/.members"), "pve1 has quorum alone")
        assert nodes.verify("pve1").expect(1).failure_ids == [
            "cluster.votes",
            "watch.up|name=pve2",
            "watch.up|name=pve3",
        ]
