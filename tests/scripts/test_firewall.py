"""The cluster firewall stays enabled only if it is confirmed from a login that started after it was enabled."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest
from sandbox import Sandbox

from scripts.firewall_support import CLUSTER_FW, ON_TRIAL

from . import support
from .conftest import Make
from .join_support import restore_pair

pytestmark = [pytest.mark.sandbox, pytest.mark.core]

FIREWALL = (
    support.ONE.format(target="alt-p11")
    + """
[firewall]
management = ["10.0.5.0/24"]
allow = ["9100/tcp from 10.0.6.0/24"]
"""
)


def read_enable_option(box: Sandbox) -> str:
    return box.run("sed -n 's/^enable: //p' /etc/pve/firewall/cluster.fw").stdout.strip()


def test_the_firewall_is_confirmed_by_a_new_login_and_its_rules_are_maintained(make: Make) -> None:
    box = make(FIREWALL)
    # Without a terminal there is no prompt, and everything else is applied.
    assert (
        "TODO enabling the firewall needs a terminal: run sh /root/pve1.sh apply --only firewall"
        in support.apply(box).expect(0).stdout
    )
    assert read_enable_option(box) == ""
    with ThreadPoolExecutor() as pool:
        run = pool.submit(support.apply, box, "--only", "firewall")
        box.run(ON_TRIAL, timeout=90).check()
        # Pretend that the firewall was enabled after this login.
        began = f'sed -i "s/^enable: .*/enable: $(($(date +%s) + {{}}))/" {CLUSTER_FW}'
        old = box.run("; ".join([began.format(9), "sh /root/pve1.sh confirm", began.format(0)]))
        assert "This login began before the firewall was enabled" in old.stderr
        # A new tmux window is not a new login: its parent process is older.
        box.run("cp /bin/dash /tmp/tmux").check()
        window = f"until [ $(ps -o etimes= -p $$) -ge 2 ]; do sleep 0.1; done; {began.format(0)}; setsid -w sh /root/pve1.sh confirm"
        assert (
            "This login began before the firewall was enabled" in box.run(["/tmp/tmux", "-c", f"{window}; exit"]).stderr
        )
        kept = support.run(box, "confirm", tap=False)
        assert (kept.status, kept.stdout) == (0, "The firewall stays enabled.\n")
        run.result().expect(0)
    assert read_enable_option(box) == "1"
    # The traffic that the cluster needs was allowed first.
    calls = [" ".join(words) for words in box.calls("pvesh")]
    assert [call for call in calls if "--enable 2" in call] == calls[-2:-1]
    assert support.apply(box).expect(0).changes == 0
    support.verify(box).expect(0)

    # Other management networks are kept and reported.
    box.run("pvesh create /cluster/firewall/ipset/management --cidr 10.9.0.0/24").check()
    assert (
        "not in the description, but also allowed management access: 10.9.0.0/24"
        in support.verify(box).expect(0).stdout
    )

    # A port that is open beyond those described is closed.
    more = "pvesh create /cluster/firewall/groups/pvegen --type in --action ACCEPT --proto tcp --dport 23 --enable 1"
    box.run(more).check()
    # Proxmox VE does not count a line that it cannot read.
    box.run(f"sed -i 's/^.group pvegen.$/&\\n\\nIN ACCEPT -p tcp -port 25/' {CLUSTER_FW}").check()
    assert "IN ACCEPT -p tcp -dport 23" in support.check(box).expect(2).stdout
    assert support.apply(box).expect(0).changes == 1
    rules = box.read("/etc/pve/firewall/cluster.fw")
    assert "-dport 23" not in rules and "IN ACCEPT -source 10.0.6.0/24 -p tcp -dport 9100" in rules

    # The open ports and the enabled state are left unchanged if the description does not specify them.
    box.run(f"{more}; pvesh set /cluster/firewall/options --enable 0").check()
    box.put("/root/pve1.sh", support.build(FIREWALL[: FIREWALL.index("allow")])["pve1"], 0o755)
    assert "the firewall was disabled manually" in support.apply(box).expect(0).stdout
    assert read_enable_option(box) == "0" and "-dport 23" in box.read("/etc/pve/firewall/cluster.fw")


def test_the_prompt_can_be_answered_at_once(make: Make) -> None:
    box = make(FIREWALL)
    support.apply(box).expect(0)
    # The real pvesh takes seconds to start. This one notes whether the prompt has come before it.
    early = 'grep -q \'Open a new login\' /root/output && [ "$*" != "${*%--enable 2}" ] && touch /root/too-early'
    box.put("/usr/sbin/pvesh", f'#!/bin/sh\n{early}\nexec /usr/bin/pvesh "$@"\n', 0o755)
    with ThreadPoolExecutor() as pool:
        run = pool.submit(box.run, "sh /root/pve1.sh apply --only firewall >/root/output", timeout=90)
        box.run("until grep -q -s 'Open a new login' /root/output; do sleep 0.05; done", timeout=90).check()
        assert support.run(box, "confirm", tap=False).expect(0).stdout == "The firewall stays enabled.\n"
        run.result().check()
    assert not box.exists("/root/too-early")


def test_there_is_no_prompt_if_the_firewall_was_not_turned_on(make: Make) -> None:
    box = make(FIREWALL)
    support.apply(box).expect(0)
    box.put("/usr/sbin/pvesh", "#!/bin/sh\necho 'cannot lock clusterfw' >&2\nexit 255\n", 0o755)
    stopped = support.apply(box, "--only", "firewall").expect(1)
    assert "Open a new login" not in stopped.stdout
    assert "cannot lock clusterfw" in stopped.tap.failures()[0].yaml["found"]


def test_a_late_confirmation_explains_how_to_try_again(make: Make) -> None:
    box = make(FIREWALL)
    support.apply(box).expect(0)
    support.edit(box, ("within 55 ", "within 1 "))
    unanswered = support.apply(box, "--only", "firewall").expect(1)
    assert "The firewall was not confirmed from a new login" in unanswered.stdout and read_enable_option(box) == ""
    late = support.run(box, "confirm", tap=False)
    assert late.status == 1 and "Too late" in late.stderr and "sh /root/pve1.sh apply --only firewall" in late.stderr
    assert "the cluster firewall is not enabled" in support.verify(box).expect(1).stdout
    # A timeout does not count as a decision to disable the firewall.
    assert "run sh /root/pve1.sh apply --only firewall" in support.apply(box).expect(0).stdout


def test_the_firewall_trial_is_refused_if_a_node_uses_nftables(make: Make) -> None:
    """With nftables, "enable 2" filters nothing, and "enable 1" would lock out every client that is not allowed."""
    box = make(FIREWALL)
    support.apply(box).expect(0)
    box.put("/etc/pve/nodes/pve1/host.fw", "[OPTIONS]\n\nnftables: 1\n\n")
    refused = support.apply(box).expect(78)
    assert refused.failures == [
        "firewall: the firewall cannot be tested safely, because these nodes use nftables: pve1"
    ]
    # If an administrator has enabled or disabled it, no trial is needed, and Ceph's ports are their responsibility.
    box.put("/etc/pve/ceph.conf", "[global]\n")
    assert len(support.apply(box).expect(78).failures) == 2
    for enable in ("1", "0"):
        box.run(f"pvesh set /cluster/firewall/options --enable {enable}").check()
        support.apply(box).expect(0)


def test_the_firewall_is_not_enabled_while_pve_firewall_is_stopped(make: Make) -> None:
    """Nothing would be filtered yet, so the trial would prove nothing."""
    box = make(FIREWALL)
    support.apply(box).expect(0)
    box.run("systemctl stop pve-firewall").check()
    done = support.apply(box, "--only", "firewall")
    assert done.status == 1
    assert "pve-firewall is not running on: pve1" in done.stdout
    assert read_enable_option(box) in ("", "0")


def test_the_firewall_is_not_enabled_while_pve_firewall_is_stopped_on_a_member() -> None:
    """That node would activate untested rules at its next boot, and could lock everyone out."""
    with restore_pair("alt-p11", tables='[firewall]\nmanagement = ["10.0.0.0/24"]\n') as nodes:
        nodes.apply("pve2").expect(0)
        nodes["pve2"].run("systemctl stop pve-firewall").check()
        stopped = nodes.apply("pve1", "--only", "firewall").expect(1)
        assert "pve-firewall is not running on: pve2" in stopped.stdout
        assert read_enable_option(nodes["pve1"]) in ("", "0")
