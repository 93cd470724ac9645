"""Drift detection with a real systemd timer: across reboots, and in a cluster whose nodes fail one by one."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

import pytest
from scripts.nodes import is_quorate, read_members
from scripts.scheduled_check_support import (
    WATCH,
    check_and_fetch_subjects,
    fetch_mails,
    fetch_subjects,
    run_scheduled_check,
)

from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.node import Node
from lab.states import formed, formed_by_pvecm
from lab.updating import install_initial_packages

pytestmark = pytest.mark.lab

LINK = '[[link]]\nnetwork = "10.1.0.0/24"\n'
OWN = '[[node.interface]]\nname = "eth1"\naddress = "10.1.0.{}/24"\n'
CLOCK = "/etc/systemd/system/pvegen-watch.service.d/clock.conf"
# "pvegen=clean" makes the script keep this environment.
DAYS_LATER = """[Service]
Environment=pvegen=clean LD_PRELOAD=/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1 FAKETIME=+{}d NO_FAKE_STAT=1
"""


def advance_clock(node: Node, days: int) -> None:
    """Makes the node's scheduled checks run DAYS in the future. All nodes share one clock, which must not be set."""
    node.put(CLOCK, DAYS_LATER.format(days))
    node.run("systemctl daemon-reload").check()


WAITS = """#!/bin/sh
case $1 in
    *m)
        touch /run/waits
        until [ -e /run/ten-minutes-later ]; do /usr/bin/sleep 0.1; done
        ;;
    *) exec /usr/bin/sleep "$@" ;;
esac
"""


class Fault(NamedTuple):
    """A deviation from the description.

    mail: phrases that its mail contains. seen, gone: commands that must succeed before the next check, after the
    fault is injected and after it is repaired.
    """

    inject: Callable[[Lab], object]
    repair: Callable[[Lab], object]
    subject: str
    mail: tuple[str, ...]
    seen: str = "true"
    gone: str = "true"


def make_action(command: str) -> Callable[[Lab], object]:
    """Returns a function that runs the command on pve1."""
    return lambda lab: lab["pve1"].run(command).check()


DOWN = "corosync-cmapctl -m stats | grep -q 'link1.connected.* 0'"
FAULTS = {
    "a dead service": Fault(
        make_action("systemctl kill --signal=KILL crond; systemctl stop crond"), make_action("systemctl start crond"), "not as described: services",
        ("crond is not running", "To fix the differences: sh /var/lib/pvegen/mypve/newest.sh apply"),
    ),
    "a link that is down": Fault(
        lambda lab: lab["pve2"].unplug("eth1"), lambda lab: lab["pve2"].plug("eth1"), "link 1 to pve2 is down",
        ("FAILED create link 1 to pve2 is down", "corosync-cfgtool -s"), DOWN, f"! {DOWN}",
    ),
    "a mail that cannot be sent": Fault(
        make_action("mkdir -p /var/lib/standin/fail; touch /var/lib/standin/fail/mail; systemctl stop crond"),
        make_action("rm /var/lib/standin/fail/mail; systemctl start crond"), "not as described: services",
        ("crond is not running", "pve1 cannot send mail: postdrop: warning: mail_queue_enter", "mailq"),
    ),
    "a certificate near its end": Fault(
        lambda lab: advance_clock(lab["pve1"], count_days_left(lab["pve1"]) - 5), make_action(f"rm {CLOCK}; systemctl daemon-reload"), "not as described: manager watch",
        ("the clock differs between this node and: pve2", "/etc/pve/local/pve-ssl.pem has expired or expires within 10 days", "To renew it now: pvecm updatecerts --force"),
    ),
}  # fmt: skip


def wait_on_all_nodes(lab: Lab, command: str) -> None:
    """Waits until the command succeeds on each node."""
    for node in lab.node.values():
        lab.until(lambda node=node: node.run(command).status == 0, f"{node.name}: {command}")


def count_days_left(node: Node) -> int:
    """Returns the number of days for which Proxmox VE's own certificate is still valid."""
    seconds = 'echo $(($(date -d "$(openssl x509 -noout -enddate -in /etc/pve/local/pve-ssl.pem | cut -d = -f 2)" +%s) - $(date +%s)))'
    return int(node.run(seconds).check().stdout) // 86400


@pytest.mark.target("alt-p11")
def test_each_fault_and_its_recovery_are_reported_once(lab: MakeLab) -> None:
    nodes = lab(description("alt-p11", [OWN.format(n) for n in (1, 2)], tables=LINK + WATCH), formed)
    nodes.until_whole()
    for node in nodes.node.values():
        assert (run_scheduled_check(node).status, fetch_mails(node)) == (0, [])
    for name, fault in FAULTS.items():
        fault.inject(nodes)
        wait_on_all_nodes(nodes, fault.seen)
        assert run_scheduled_check(nodes["pve1"]).status == 1
        (mail,) = fetch_mails(nodes["pve1"]) + fetch_mails(nodes["pve2"])
        flat = " ".join(mail.split())
        assert f"Subject: pve1 (mypve): {fault.subject}\n" in mail
        assert [words for words in fault.mail if words not in flat] == [], mail
        assert check_and_fetch_subjects(nodes["pve1"]) + check_and_fetch_subjects(nodes["pve2"]) == [], name
        fault.repair(nodes)
        wait_on_all_nodes(nodes, fault.gone)
        assert check_and_fetch_subjects(nodes["pve1"]) == ["pve1 (mypve): as described again"], name
        assert check_and_fetch_subjects(nodes["pve1"]) + check_and_fetch_subjects(nodes["pve2"]) == [], name


@pytest.mark.mock_only
@pytest.mark.target("pve-8")
def test_a_month_with_updates_and_reboots_sends_no_mail(lab: MakeLab) -> None:
    nodes = lab(description("pve-8", 1, tables=WATCH))
    node = nodes["pve1"]
    nodes.apply("pve1").expect(0)
    install_initial_packages(node, 8)
    for day in range(30):
        advance_clock(node, day)
        if day == 9:
            node.run(
                "apt-get update && apt-get -o Dpkg::Options::=--force-confold -y dist-upgrade", timeout=120
            ).check()
        if day % 10 == 9:
            node.reboot()
        if day == 19:
            node.run("systemctl restart pve-cluster pvedaemon pveproxy pvestatd cron ssh").check()
        assert (run_scheduled_check(node).status, fetch_mails(node)) == (0, []), (
            f"day {day}: {node.run('journalctl -u pvegen-watch -n 40').stdout}"
        )


@pytest.mark.target("alt-p11")
def test_transient_faults_are_not_reported_but_persistent_ones_are(lab: MakeLab) -> None:
    nodes = lab(description("alt-p11", 2, tables="[watch]\n"), formed)
    nodes.until_whole()
    other, node = nodes["pve1"], nodes["pve2"]
    # The test decides when the ten minutes are over.
    node.put("/usr/sbin/sleep", WAITS, 0o755)
    other.stop()
    nodes.until(lambda: not is_quorate(node), "the other one is missed")
    node.run("systemctl stop crond; systemctl start --no-block pvegen-watch").check()
    nodes.until(lambda: node.exists("/run/waits"), "something new was found")
    assert "It will be reported if it persists for 10 minutes." in node.run("journalctl -u pvegen-watch").stdout
    nodes.start("pve1")
    nodes.until_whole()
    node.put("/run/ten-minutes-later", "")
    nodes.until(lambda: node.run("systemctl is-active pvegen-watch").stdout != "activating\n", "the check has ended")
    assert fetch_subjects(node) == ["pve2 (mypve): not as described: services"], "a persistent fault is reported"


@pytest.mark.target("alt-p11")
def test_full_var_is_reported_by_mail_once_space_is_free(lab: MakeLab) -> None:
    """A full /var shows in the journal and as a failed unit, until there is space for a mail."""
    nodes = lab(description("alt-p11", 1, tables=WATCH))
    node = nodes["pve1"]
    nodes.apply("pve1").expect(0)
    own_disk = "mkdir /run/var && mount -t tmpfs -o size=1g var /run/var && cp -a /var/. /run/var && mount --bind /run/var /var"
    node.run(f"{own_disk} && systemctl restart systemd-journald").check()
    assert (run_scheduled_check(node).status, fetch_mails(node)) == (0, [])
    full = "mount -o remount,size=$(df -B 1 --output=used /var | tail -n 1) /run/var"
    node.run(full).check()
    assert node.run("echo x >/var/x").status != 0
    assert (run_scheduled_check(node).status, fetch_mails(node)) == (1, [])
    assert "pvegen-watch.service" in node.run("systemctl --failed --no-legend").stdout
    journal = " ".join(node.run("journalctl -u pvegen-watch -o cat").stdout.split())
    assert "less than 32 MB free" in journal and "The mail to root was not sent: sendmail: fatal" in journal
    node.run("mount -o remount,size=1g /run/var").check()
    (mail,) = fetch_mails(node) if run_scheduled_check(node).status == 0 else [""]
    assert "Subject: pve1 (mypve): as described again" in mail and "32 MB free" in mail
    assert (run_scheduled_check(node).status, fetch_mails(node)) == (0, [])


@pytest.mark.target("alt-p11")
def test_timer_survives_a_reboot_and_the_unit_fails_while_drift_persists(lab: MakeLab) -> None:
    nodes = lab(description("alt-p11", 1, tables=WATCH))
    node = nodes["pve1"]
    nodes.apply("pve1").expect(0)
    assert (run_scheduled_check(node).status, fetch_mails(node)) == (0, [])
    node.run("sed -i '1i 10.0.0.99 pve1' /etc/hosts").check()
    assert check_and_fetch_subjects(node) == ["pve1 (mypve): not as described: names"]
    node.reboot()
    node.until_settled()
    assert node.run("systemctl list-timers --no-legend pvegen-watch.timer").stdout.strip(), "it is due again"
    assert (run_scheduled_check(node).status, fetch_mails(node)) == (1, []), "a boot is no news"
    assert "pvegen-watch.service" in node.run("systemctl --failed --no-legend").stdout
    nodes.apply("pve1").expect(0)
    assert check_and_fetch_subjects(node) == ["pve1 (mypve): as described again"]
    assert node.run("systemctl --failed --no-legend").stdout == ""
    node.put("/usr/sbin/sleep", WAITS, 0o755)
    node.run("systemctl stop crond; systemctl start --no-block pvegen-watch").check()
    nodes.until(lambda: node.exists("/run/waits"), "a running check has found a fault")
    nodes.call("pve1", "watch", "off").expect(0)
    assert (node.run("systemctl list-units --all --no-legend 'pvegen-watch*'").stdout, fetch_mails(node)) == ("", [])


@pytest.mark.target("alt-p11")
def test_offline_nodes_are_reported_by_the_remaining_nodes(lab: MakeLab) -> None:
    """The last node reports its lost quorum, as no other can. The node that reported the first failure is also off."""
    nodes = lab(description("alt-p11", 3, tables=WATCH), formed)
    for name in nodes.node:
        assert check_and_fetch_subjects(nodes[name]) == []
    nodes["pve1"].cut_power()
    nodes.until(lambda: nodes.is_healthy("pve2", "pve3"), "the others go on")
    assert check_and_fetch_subjects(nodes["pve3"]) == ["pve3 (mypve): pve1 is offline"]
    assert check_and_fetch_subjects(nodes["pve2"]) == []
    nodes["pve3"].cut_power()
    nodes.until(lambda: '"quorate": 0' in nodes["pve2"].read("/etc/pve/.members"), "the last one has lost the quorum")
    run_scheduled_check(nodes["pve2"])
    (mail,) = fetch_mails(nodes["pve2"])
    assert "Subject: pve2 (mypve): pve2 has no quorum, pve3 is offline\n" in mail and "pve1 is offline" not in mail
    nodes.start("pve1", "pve3")
    nodes.until_whole()
    assert [check_and_fetch_subjects(nodes[name]) for name in ("pve2", "pve3")] == [
        [f"{name} (mypve): as described again"] for name in ("pve2", "pve3")
    ]


def read_delivered_subjects(node: Node) -> list[str]:
    """Returns the subjects of all mails in root's mailbox, once the real Postfix has emptied its queue."""
    Lab.until(lambda: "Mail queue is empty" in node.run("mailq").stdout, "Postfix has delivered all mails")
    return node.run("sed -n 's/^Subject: //p' /var/mail/root").stdout.splitlines()


@pytest.mark.real
def test_postfix_delivers_one_mail_about_an_offline_node(lab: MakeLab) -> None:
    """A healthy real cluster causes no mail. A node that loses power is reported once, through Postfix."""
    nodes = lab(description(PVE, 3), formed_by_pvecm)
    nodes.until_whole()
    nodes.rebuild(description(PVE, 3, tables=WATCH))
    node = nodes["pve1"]
    node.remove("/root/.forward")  # it hands root's mail to Proxmox's notification system
    nodes.apply("pve1").expect(0)
    assert (run_scheduled_check(node).status, read_delivered_subjects(node)) == (0, []), node.run(
        "journalctl -u pvegen-watch"
    ).stdout
    nodes["pve3"].cut_power()
    nodes.until(lambda: is_quorate(node) and not read_members(node)["pve3"], "pve3 is seen offline")
    for _ in range(2):
        assert (run_scheduled_check(node).status, read_delivered_subjects(node)) == (
            1,
            ["pve1 (mypve): pve3 is offline"],
        )
