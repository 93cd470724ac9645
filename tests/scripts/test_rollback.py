"""rollback: the node is as the first apply found it; what others changed since, and what a cluster stands on, stays."""

from __future__ import annotations

import functools
import re
from dataclasses import dataclass

import pytest
from faults.sample import EVERY
from faults.trials import ADMINS, LIMITS
from sandbox import Sandbox, Saved, Tree, diff_trees, made_once

from scripts.rollback_support import FIRST_START, STORE, addresses, disk, fresh, local, rollback, same, units

from . import support
from .join_support import ready
from .nodes import TARGETS, Nodes, description, login, root_key, trash

pytestmark = pytest.mark.sandbox

SSHD = "/etc/openssh/sshd_config"


@pytest.mark.ci
@pytest.mark.trap("B19")
@pytest.mark.parametrize("target", TARGETS)
def test_all_is_as_it_was_first_and_apply_works_again(target: str) -> None:
    with fresh(target) as box:
        box.put(support.PLACE, local(target))
        box.run(FIRST_START).check()
        box.run(
            "chmod 640 /etc/hosts; chown 7:8 /etc/hosts; setfattr -n user.mine -v yes /etc/hosts; setfacl -m u:9:r /etc/hosts"
        )
        marks = box.run("getfacl -p /etc/hosts; getfattr -d /etc/hosts").stdout
        before, stood, net = disk(box), units(box), addresses(box)
        support.apply(box).expect(0)
        first = disk(box)
        assert box.run(f"stat -c %a {STORE}").stdout == "700\n"
        rollback(box).expect(0)
        same(before, box)
        assert units(box) == stood
        assert addresses(box) == net
        assert box.run("getfacl -p /etc/hosts; getfattr -d /etc/hosts").stdout == marks
        assert not box.exists(support.STATE)
        rollback(box).expect(0)
        support.apply(box).expect(0)
        # The certificate that pve-cluster made is there the second time.
        changes = {c.path for c in diff_trees(first, disk(box))}
        assert changes <= {f"{STORE}/units"}, changes
        support.verify(box).expect(0)


@pytest.mark.parametrize(("target", "shell"), [("alt-p11", "busybox")])
def test_in_every_shell(target: str, shell: str) -> None:
    with fresh(target) as box:
        box.put(support.PLACE, local(target))
        box.run(FIRST_START).check()
        before, stood, net = disk(box), units(box), addresses(box)
        support.apply(box, shell=shell).expect(0)
        box.run("echo '10.0.0.77 nas' >>/etc/hosts").check()
        rollback(box, shell=shell).expect(0)
        assert box.read("/etc/hosts") == ADMINS["/etc/hosts"] + "10.0.0.77 nas\n"
        box.put("/etc/hosts", ADMINS["/etc/hosts"])
        same(before, box)
        assert (units(box), addresses(box)) == (stood, net)


@pytest.mark.ci
def test_who_got_in_by_key_still_does() -> None:
    """PVE's services move root's keys into /etc/pve as soon as they run, and rollback stops them where none did."""
    key = root_key("an administrator")[1]
    with fresh("alt-p8") as box:
        box.put(support.PLACE, local("alt-p8"))
        box.put("/root/.ssh/authorized_keys", key, 0o600)
        support.apply(box).expect(0)
        assert box.run("readlink /root/.ssh/authorized_keys").stdout == "/etc/pve/priv/authorized_keys\n"
        rollback(box).expect(0)
        assert not box.exists("/etc/pve/priv") and key in box.read("/root/.ssh/authorized_keys")


def test_a_key_that_was_being_made_does_not_stay() -> None:
    """ssh-keygen takes its time: a run that is killed meanwhile leaves a pair that the store does not know."""
    with fresh("pve-9") as box:
        box.put(support.PLACE, support.build(description("pve-9", tables='[ssh]\ntrust = "keys"'))["pve1"])
        before = disk(box)
        box.put("/usr/sbin/ssh-keygen", '#!/bin/sh\n/usr/bin/ssh-keygen "$@"\nkill -KILL "$(cat /root/pid)"\n', 0o755)
        broken = box.run(f"sh -c 'echo $$ >/root/pid; exec sh {support.PLACE} apply --only trust'")
        assert broken.status == 137 and ".id_rsa.pvegen.pub" in box.run("ls -A /root/.ssh").stdout, broken
        box.run("rm /root/pid /usr/sbin/ssh-keygen").check()
        rollback(box).expect(0)
        same(before, box)


def test_what_a_daemon_wrote_into_a_directory_of_ours_is_no_failure() -> None:
    """As rrdcached with its journal: the directory stays with what is in it, and all else goes back."""
    with fresh("alt-p8") as box:
        box.put(support.PLACE, local("alt-p8"))
        support.apply(box, "--only", "rrdcached").expect(0)
        box.put("/var/lib/rrdcached/journal/rrd.journal.1", "update\n")
        done = rollback(box).expect(0)
        assert "ok 1 - /var/lib/rrdcached/journal # SKIP kept: the directory is not empty" in done.stdout, done
        assert box.read("/var/lib/rrdcached/journal/rrd.journal.1") == "update\n"
        assert not box.exists("/var/lib/rrdcached/db") and not box.exists(support.STATE)


def test_wrong_calls_of_rollback() -> None:
    with Sandbox("alt-p8", "pve1", start=True) as box:
        box.put(support.PLACE, local("alt-p8"))
        for words in (["--overwrite"], ["--from", "time"], ["--only", "nosuch"]):
            assert rollback(box, *words, tap=False).status == 64, words
        box.run("hostname other").check()
        assert rollback(box).status == 78


# Changed since by others --------------------------------------------------------------------------------------------


@pytest.mark.trap("B19")
def test_what_others_changed_is_left_and_said() -> None:
    with fresh("alt-p8") as box:
        box.put(support.PLACE, local("alt-p8"))
        before = disk(box)
        support.apply(box).expect(0)
        box.run("echo '10.0.0.77 nas' >>/etc/hosts; echo Asia/Omsk >/etc/timezone").check()
        box.run("echo 'ZONE=Asia/Tomsk' >/etc/sysconfig/clock").check()
        done = rollback(box)
        assert done.status == 1, str(done)
        left = {point.description: point for point in done.tap.failures()}
        assert set(left) == {
            f"{p} was edited after this script wrote it, so it was not restored"
            for p in ("/etc/timezone", "/etc/sysconfig/clock")
        }
        point = left["/etc/sysconfig/clock was edited after this script wrote it, so it was not restored"]
        kept = f"{STORE}/first/etc/sysconfig/clock"
        assert "+ZONE=Asia/Tomsk" in point.yaml["diff"] and kept in point.yaml["help"]
        assert box.read(kept) == ADMINS["/etc/sysconfig/clock"]
        # Of a file that was edited, what was ours is out and the rest stays.
        assert box.read("/etc/hosts") == ADMINS["/etc/hosts"] + "10.0.0.77 nas\n"
        changed = {c.path for c in diff_trees(before, disk(box)) if not c.path.startswith(support.STATE)}
        # PVE's own services make root's keys and their place.
        changed = {path for path in changed if not path.startswith("/root/.ssh") and not path.endswith("/sshd_config")}
        assert changed == {"/etc/hosts", "/etc/timezone", "/etc/sysconfig/clock"}
        # Once they are as they were, nothing is left to say.
        box.run(f"cp -a {kept} /etc/sysconfig/clock; rm /etc/timezone").check()
        rollback(box).expect(0)
        assert not box.exists(support.STATE)


@pytest.mark.trap("B19")
def test_a_change_by_others_that_we_wrote_over_is_not_lost() -> None:
    """The block is written anew into a file that somebody else has edited meanwhile."""
    with fresh("alt-p8") as box:
        box.put(support.PLACE, local("alt-p8"))
        support.apply(box, "--only", "names").expect(0)
        box.run("sed -i '/BEGIN pvegen/,/END pvegen/d' /etc/hosts; echo '10.0.0.77 nas' >>/etc/hosts").check()
        support.apply(box, "--only", "names").expect(0)
        rollback(box).expect(0)
        assert box.read("/etc/hosts") == ADMINS["/etc/hosts"] + "10.0.0.77 nas\n"


def test_a_line_that_we_took_the_place_of_is_named() -> None:
    hosts = "127.0.0.1 localhost pve1\n"
    with Sandbox("alt-p8", "pve1", files={"/etc/hosts": hosts}) as box:
        box.put(support.PLACE, local("alt-p8"))
        support.apply(box, "--only", "names").expect(0)
        box.run("echo '10.0.0.77 nas' >>/etc/hosts").check()
        done = rollback(box)
        assert done.status == 1 and f"-{hosts}" in done.tap.failures()[-1].yaml["diff"], str(done)


def test_a_line_that_others_add_beside_ours_stays_with_the_first_ones() -> None:
    hosts = "127.0.0.1 localhost\n127.0.1.1 pve1.example.org pve1\n10.0.0.9 nas\n=======\n"
    with Sandbox("pve-9", "pve1", files={"/etc/hosts": hosts}) as box:
        box.put(support.PLACE, local("pve-9"))
        support.apply(box, "--only", "names").expect(0)
        assert "127.0.1.1" not in box.read("/etc/hosts")
        box.run("sed -i '/^# END pvegen/a 10.0.0.8 printer' /etc/hosts").check()
        rollback(box).expect(0)
        assert sorted(box.read("/etc/hosts").splitlines()) == sorted([*hosts.splitlines(), "10.0.0.8 printer"])


def test_what_somebody_has_put_back_already_does_not_come_twice() -> None:
    first = "127.0.0.1 localhost\n10.0.0.9 pve1.example.org pve1 mail\n10.0.0.8 nas\n"
    with Sandbox("pve-9", "pve1", files={"/etc/hosts": first}) as box:
        box.put(support.PLACE, local("pve-9"))
        support.apply(box, "--only", "names").expect(0)
        assert "10.0.0.9 mail" in box.read("/etc/hosts")
        box.run(
            "sed -i -e 's/^10.0.0.9 .*/10.0.0.9 pve1.example.org pve1 mail/' -e '$a 10.0.0.7 printer' /etc/hosts"
        ).check()
        rollback(box).expect(0)
        assert box.read("/etc/hosts") == first + "10.0.0.7 printer\n"


def test_somebody_s_own_rule_for_root_is_not_taken_for_pvecm_s() -> None:
    """Where "PermitRootLogin yes" stands already, also in a Match block, pvecm changes nothing."""
    whole = "Port 22\nPermitRootLogin prohibit-password\nMatch Address 10.0.0.0/24\nPermitRootLogin yes\n"
    with fresh("pve-9") as box:
        box.put("/etc/ssh/sshd_config", whole)
        two = description("pve-9", 2)
        box.put(support.PLACE, support.build(two)["pve1"])
        support.apply(box, "--only", "root-login").expect(0)
        box.run("sed -i 's/^Port 22/Port 22\\nUseDNS no/' /etc/ssh/sshd_config").check()
        rollback(box).expect(0)
        assert box.read("/etc/ssh/sshd_config") == whole.replace("Port 22", "Port 22\nUseDNS no")


def test_a_service_learns_of_a_rollback_though_a_killed_run_had_not_told_it() -> None:
    with fresh("pve-9") as box:
        box.put(
            support.PLACE,
            support.build(
                support.changed(support.ONE, ("{target}", "pve-9")) + LIMITS + '[time]\nservers = ["10.0.0.1"]\n'
            )["pve1"],
        )
        support.apply(box, "--only", "time").expect(0)
        # As it is after a run that was killed before the restart, and a boot since.
        box.run(f"sed -i '/ tell$/d' {STORE}/units && touch {STORE}/pending/chrony && systemctl restart chrony").check()
        box.forget_calls()
        rollback(box).expect(0)
        assert ["reload-or-try-restart", "chrony"] in [list(words[-2:]) for words in support.unit_calls(box)]


def test_a_service_learns_of_a_file_that_only_a_second_rollback_restores() -> None:
    with fresh("pve-9") as box:
        box.run("systemctl start chrony").check()
        box.put(
            support.PLACE,
            support.build(
                support.changed(support.ONE, ("{target}", "pve-9")) + LIMITS + '[time]\nservers = ["10.0.0.1"]\n'
            )["pve1"],
        )
        support.apply(box, "--only", "time").expect(0)
        box.run("mount --bind /etc/chrony/chrony.conf /etc/chrony/chrony.conf").check()
        assert rollback(box).status == 1
        box.run("umount /etc/chrony/chrony.conf").check()
        box.forget_calls()
        rollback(box).expect(0)
        assert ["reload-or-try-restart", "chrony"] in [list(words[-2:]) for words in support.unit_calls(box)]
        assert not box.exists(STORE)


def test_a_network_that_others_changed_is_not_put_back_by_half() -> None:
    with fresh("alt-p8") as box:
        box.put(support.PLACE, local("alt-p8"))
        support.apply(box).expect(0)
        box.run("echo '# mine' >>/etc/net/ifaces/vmbr0/options").check()
        net = box.tree("/etc/net")
        box.forget_calls()
        done = rollback(box)
        assert done.status == 1 and "/etc/net/ifaces/vmbr0/options was edited after this script wrote it" in str(
            done.failures
        )
        assert diff_trees(net, box.tree("/etc/net")) == []
        assert not [
            words for words in support.unit_calls(box) if words[-1] == "network" and words[1] in ("stop", "start")
        ]


def test_a_service_that_ran_before_our_first_change_runs_after_it() -> None:
    with fresh("pve-9") as box:
        text = support.changed(support.ONE, ("{target}", "pve-9")) + LIMITS
        box.run("systemctl start chrony").check()
        box.put(support.PLACE, support.build(text + '[time]\nservers = ["10.0.0.1"]\n')["pve1"])
        support.apply(box, "--only", "time").expect(0)
        box.run("systemctl stop chrony").check()  # as if it had crashed
        support.apply(box, "--only", "time").expect(0)
        rollback(box).expect(0)
        assert box.run("systemctl is-active chrony").stdout == "active\n"


def at(address: str) -> str:
    """The script for that address."""
    return support.build(support.changed(support.ONE, ("{target}", "pve-9"), ("10.0.0.251", address)) + LIMITS)["pve1"]


def test_a_line_of_others_beside_ours_is_theirs_after_a_second_switch_too() -> None:
    with fresh("pve-9") as box:
        box.put(support.PLACE, at("10.0.0.77"))
        support.apply(box, "--only", "bridge").expect(0)
        box.run(
            "sed -i '/address 10.0.0.77/a \\\\tmtu 1400' /etc/network/interfaces && ip link set vmbr0 mtu 1400"
        ).check()
        box.put(support.PLACE, at("10.0.0.78"))
        support.apply(box, "--only", "bridge").expect(0)
        assert "\tmtu 1400" in box.read("/etc/network/interfaces").splitlines()
        done = rollback(box)
        assert done.status == 1 and "/etc/network/interfaces was edited after this script wrote it" in str(
            done.failures
        ), str(done)
        assert "\tmtu 1400" in box.read("/etc/network/interfaces").splitlines()


def test_a_line_that_others_add_before_a_run_has_seen_the_new_network_is_theirs() -> None:
    with fresh("pve-9") as box:
        first = box.read("/etc/network/interfaces")
        box.put(support.PLACE, at("10.0.0.77"))
        support.apply(box, "--only", "bridge", "--activate", "reboot").expect(1)
        box.reboot()
        box.run("until [ -e /etc/pvegen-switch/is-kept ]; do sleep 0.1; done", timeout=60).check()
        box.run("printf '\\niface eth9 inet manual\\n' >>/etc/network/interfaces").check()
        rollback(box).expect(0)
        assert box.read("/etc/network/interfaces") == f"{first}\niface eth9 inet manual\n"


def test_name_servers_that_somebody_has_set_between_two_switches_stay() -> None:
    with fresh("pve-9") as box:
        box.put("/etc/resolv.conf", "nameserver 10.0.0.53\n")
        box.put(support.PLACE, at("10.0.0.77"))
        support.apply(box, "--only", "bridge").expect(0)
        box.put("/etc/resolv.conf", "nameserver 10.0.0.54\n")
        box.put(support.PLACE, at("10.0.0.78"))
        support.apply(box, "--only", "bridge").expect(0)
        rollback(box).expect(0)
        assert box.read("/etc/resolv.conf") == "nameserver 10.0.0.54\n"


@pytest.mark.parametrize("set_since", ["", "nameserver 10.0.0.54\n"])
def test_name_servers_of_before_come_back_whoever_has_ended_the_switch(set_since: str) -> None:
    """After a boot that is systemd, with no run of the script beside it. What somebody sets after that is not ours."""
    text = support.changed(
        support.ONE, ("{target}", "alt-p11"), ("[network]", '[network]\nnameservers = ["10.0.0.53"]')
    )
    with fresh("alt-p11") as box:
        box.put(support.PLACE, support.build(text + LIMITS)["pve1"])
        box.put("/etc/resolv.conf", "nameserver 10.0.0.99\n")
        support.apply(box, "--only", "bridge", "--activate", "reboot").expect(1)
        box.reboot()
        box.run("until [ -e /etc/pvegen-switch/is-kept ]; do sleep 0.1; done", timeout=60).check()
        box.run("while systemctl is-active pvegen-switch; do sleep 0.1; done", timeout=60).check()
        assert "nameserver 10.0.0.53" in box.read("/etc/resolv.conf")
        if set_since:
            box.put("/etc/resolv.conf", set_since)
        rollback(box).expect(0)
        assert box.read("/etc/resolv.conf") == (set_since or "nameserver 10.0.0.99\n")


def test_stanzas_that_our_block_replaced_come_back() -> None:
    """Without them the node would have no network at its next boot."""
    with fresh("alt-p11") as box:
        box.put(support.PLACE, local("alt-p11"))
        first = box.read("/etc/network/interfaces")
        support.apply(box, "--only", "bridge").expect(0)
        box.run(
            "printf '\\nauto vmbr9\\niface vmbr9 inet manual\\n\\tbridge-ports none\\n' >>/etc/network/interfaces"
        ).check()
        net = addresses(box)
        done = rollback(box)
        now = box.read("/etc/network/interfaces")
        assert "pvegen" not in now and "iface vmbr9 inet manual" in now
        for line in first.splitlines():
            assert line in now.splitlines(), (line, now, str(done))
        assert done.status == 0, str(done)
        box.run("ip link del vmbr9")
        assert addresses(box) == net


def test_a_bridge_with_guests_is_not_taken_down() -> None:
    with fresh("alt-p8") as box:
        box.put(support.PLACE, local("alt-p8"))
        support.apply(box).expect(0)
        box.run("ip link add tap100i0 type veth peer name x && ip link set tap100i0 master vmbr0").check()
        net = box.tree("/etc/net")
        done = rollback(box)
        assert done.status == 1 and "the network change would disconnect guests: " in str(done.failures)
        assert diff_trees(net, box.tree("/etc/net")) == []


# One step alone -----------------------------------------------------------------------------------------------------

STEPS = ("time", "bridge", "names", "rrdcached", "stub", "services", "manager")


def test_one_step_after_the_other() -> None:
    """Each goes alone; when all are gone, nothing of ours is left."""
    with fresh("alt-p8") as box:
        box.put(support.PLACE, local("alt-p8"))
        box.run(FIRST_START).check()
        before, stood = disk(box), units(box)
        support.apply(box).expect(0)
        for step in reversed(STEPS):
            others = {s for s in STEPS if s != step}
            done = rollback(box, "--only", step).expect(0)
            assert not any(re.search(rf"^# Subtest: {other}$", done.stdout, re.M) for other in others)
            assert not re.search(rf"^{step} ", box.run(f"cat {STORE}/paths").stdout, re.M)
        same(before, box)
        assert units(box) == stood


def test_a_file_of_two_steps_waits_for_both() -> None:
    with Nodes(description("alt-p11", 2, tables='[ssh]\nroot_login = "prohibit-password"'), ["pve1"]) as nodes:
        box = nodes["pve1"]
        first = box.read(SSHD)
        for name in ("ssh", "root-login"):
            nodes.apply("pve1", "--only", name).expect(0)
        now = box.read(SSHD)
        assert "rollback without --only" in nodes.call("pve1", "rollback", "--only", "ssh").expect(0).stdout
        assert box.read(SSHD) == now
        nodes.call("pve1", "rollback").expect(0)
        assert box.read(SSHD) == first and not box.exists(support.STATE)


def test_a_file_that_sshd_does_not_take_is_not_put_back() -> None:
    with Nodes(description("alt-p8", 2), ["pve1"]) as nodes:
        box = nodes["pve1"]
        nodes.apply("pve1", "--only", "ssh").expect(0)
        now = box.read(SSHD)
        store = f"{support.STATE}/mypve"
        box.run(f"echo Nonsense >>{store}/first{SSHD}").check()
        done = nodes.call("pve1", "rollback")
        assert done.status == 1 and "rejects the new content" in done.stdout, str(done)
        assert box.read(SSHD) == now


# In a cluster -------------------------------------------------------------------------------------------------------


@pytest.mark.ci("alt-p11")
@pytest.mark.trap("B20")
@pytest.mark.parametrize("target", TARGETS)
def test_a_member_stays_a_member(target: str) -> None:
    with ready(target) as nodes:
        nodes.apply("pve2").expect(0)
        for name in ("pve2", "pve1"):
            box = nodes[name]
            kept = {path: box.read(path) for path in ("/etc/hosts", SSHD, "/etc/corosync/corosync.conf")}
            net, access = addresses(box), login(box)
            time = box.run(f"sed -n 's/^time .* //p' {support.STATE}/mypve/paths").check().stdout.split()
            ours = {path: box.tree(path) for path in time}
            box.forget_calls()
            done = nodes.call(name, "rollback").expect(0)
            assert "pvecm delnode" in done.stdout
            stay = [
                line.split(" - ")[1].split(" #")[0].split()
                for line in done.stdout.splitlines()
                if "the cluster needs it" in line
            ]
            assert stay and [names for names in stay if len(names) > len({*names})] == [], "each is named once"
            assert [] not in stay, "a step that has done nothing keeps nothing"
            assert {path: box.read(path) for path in kept} == kept
            assert (addresses(box), login(box)) == (net, access)
            assert ours and [path for path in ours if box.tree(path) == ours[path]] == [], "files of the time step stay"
            assert box.calls("pvecm") == []
            touched = {unit for words in support.unit_calls(box) for unit in words[2:]}
            assert not touched & {"corosync", "pve-cluster", "sshd", "pvedaemon", "pveproxy"}, touched
            again = nodes.call(name, "rollback").expect(0)
            assert "# SKIP" in again.stdout
        for name in nodes.node:
            nodes.apply(name).expect(0)
            nodes.verify(name).expect(0)


def test_what_admit_opened_is_closed_first() -> None:
    with ready("alt-p11") as nodes:
        box = nodes["pve1"]
        before = login(box)
        nodes.call("pve1", "admit").expect(0)
        assert login(box) != before
        nodes.call("pve1", "rollback").expect(0)
        assert login(box) == before


# Runs that die ------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Applied:
    """A node to which all is applied, switched off; what it was before; how many commands and subshells a rollback makes."""

    saved: Saved
    before: Tree
    units: dict[str, str]
    addresses: str
    commands: dict[str, int]


def applied(target: str) -> Applied:
    return made_once(f"applied {target}", functools.partial(_applied, target))


def _applied(target: str) -> Applied:
    with fresh(target) as box:
        box.put(support.PLACE, local(target))
        box.run(FIRST_START).check()
        before, stood, net = disk(box), units(box), addresses(box)
        support.apply(box).expect(0)
        saved = box.save()
    with Sandbox(target, "pve1", saved=saved) as box:
        words = ["strace", "-qq", "-o", "/tmp/calls", "-e", "trace=vfork,clone", "-e", "signal=none"]
        box.run([*words, "dash", support.PLACE, "rollback"], timeout=120).check()
        text = box.read("/tmp/calls")
        counts = {call: len(re.findall(rf"^{call}\(", text, re.M)) for call in ("vfork", "clone")}
    return Applied(saved, before, stood, net, counts)


def die(box: Sandbox, call: str, kind: str, n: int) -> int:
    words = ["strace", "-qq", "-o", "/dev/null", "-e", f"inject={kind}:signal=KILL:when={n}"]
    status = box.run([*words, "dash", support.PLACE, call], timeout=120).status
    support.until_free(box)
    return status


@pytest.mark.trap("B19")
@pytest.mark.parametrize("kind", ["vfork", "clone"])
def test_a_rollback_that_dies_anywhere_is_ended_by_the_next(kind: str) -> None:
    node = applied("alt-p8")
    count = node.commands[kind]
    for n in range(3, count + 1, 1 if EVERY else max(1, count // 3)):
        with Sandbox("alt-p8", "pve1", saved=node.saved) as box:
            # How often it looks for the end of the switch is another thing each time.
            assert die(box, "rollback", kind, n) in ((137,) if n < count * 0.7 else (0, 137)), n
            rollback(box).expect(0)
            same(node.before, box)
            assert units(box) == node.units, n
            assert addresses(box) == node.addresses, n
            assert trash(box) == [] and not box.exists(support.STATE), n


def test_an_apply_that_died_part_way_is_rolled_back() -> None:
    for n in range(20, 500, 1 if EVERY else 120):
        with fresh("alt-p11") as box:
            box.put(support.PLACE, local("alt-p11"))
            box.run(FIRST_START).check()
            before, stood, net = disk(box), units(box), addresses(box)
            if die(box, "apply", "clone", n) != 137:
                break
            rollback(box).expect(0)
            same(before, box)
            assert (units(box), addresses(box)) == (stood, net), n
            assert trash(box) == [], n


# A store that lost its lists ----------------------------------------------------------------------------------------


def test_a_store_without_its_lists_is_refused() -> None:
    """What was there first could not be told any more from what the script has made."""
    with fresh("alt-p8") as box:
        box.put(support.PLACE, local("alt-p8"))
        support.apply(box).expect(0)
        box.remove(f"{STORE}/paths")
        before = disk(box)
        done = rollback(box)
        assert done.status in (1, 78) and "paths, the index of the original files, is damaged" in done.stdout, str(done)
        assert diff_trees(before, disk(box)) == []
