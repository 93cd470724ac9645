"""Tests that rollback restores the state before the first apply, but keeps later edits and what a cluster needs."""

from __future__ import annotations

import functools
import re
from dataclasses import dataclass

import pytest
from faults.sample import EVERY
from faults.trials import ADMIN_FILES, LIMITS
from sandbox import Sandbox, Saved, Tree, diff_trees, make_once

from scripts import support
from scripts.join_support import restore_pair
from scripts.nodes import TARGETS, Nodes, describe_nodes, get_root_key, list_leftover_files, read_root_login_settings
from scripts.rollback_support import (
    FIRST_START,
    STORE,
    assert_same_files,
    build_standalone_script,
    make_fresh_sandbox,
    read_addresses_and_routes,
    read_managed_units,
    run_rollback,
    snapshot_managed_files,
)

pytestmark = pytest.mark.sandbox

SSHD = "/etc/openssh/sshd_config"


@pytest.mark.core
@pytest.mark.trap("B19")
@pytest.mark.parametrize("target", TARGETS)
def test_rollback_restores_the_original_state_and_apply_works_again(target: str) -> None:
    with make_fresh_sandbox(target) as box:
        box.put(support.PLACE, build_standalone_script(target))
        box.run(FIRST_START).check()
        box.run(
            "chmod 640 /etc/hosts; chown 7:8 /etc/hosts; setfattr -n user.mine -v yes /etc/hosts; setfacl -m u:9:r /etc/hosts"
        )
        marks = box.run("getfacl -p /etc/hosts; getfattr -d /etc/hosts").stdout
        before, units_before, net = snapshot_managed_files(box), read_managed_units(box), read_addresses_and_routes(box)
        support.apply(box).expect(0)
        first = snapshot_managed_files(box)
        assert box.run(f"stat -c %a {STORE}").stdout == "700\n"
        run_rollback(box).expect(0)
        assert_same_files(before, box)
        assert read_managed_units(box) == units_before
        assert read_addresses_and_routes(box) == net
        assert box.run("getfacl -p /etc/hosts; getfattr -d /etc/hosts").stdout == marks
        assert not box.exists(support.STATE)
        run_rollback(box).expect(0)
        support.apply(box).expect(0)
        # The certificate that pve-cluster made is there the second time.
        changes = {c.path for c in diff_trees(first, snapshot_managed_files(box))}
        assert changes <= {f"{STORE}/units"}, changes
        support.verify(box).expect(0)


@pytest.mark.weekly
@pytest.mark.parametrize(("target", "shell"), [("alt-p11", "busybox")])
def test_rollback_restores_the_original_state_in_another_shell(target: str, shell: str) -> None:
    with make_fresh_sandbox(target) as box:
        box.put(support.PLACE, build_standalone_script(target))
        box.run(FIRST_START).check()
        before, units_before, net = snapshot_managed_files(box), read_managed_units(box), read_addresses_and_routes(box)
        support.apply(box, shell=shell).expect(0)
        box.run("echo '10.0.0.77 nas' >>/etc/hosts").check()
        run_rollback(box, shell=shell).expect(0)
        assert box.read("/etc/hosts") == ADMIN_FILES["/etc/hosts"] + "10.0.0.77 nas\n"
        box.put("/etc/hosts", ADMIN_FILES["/etc/hosts"])
        assert_same_files(before, box)
        assert (read_managed_units(box), read_addresses_and_routes(box)) == (units_before, net)


@pytest.mark.core
def test_rollback_keeps_the_authorized_keys_of_root() -> None:
    """PVE's services move root's keys into /etc/pve when they start. Rollback stops them if they did not run before."""
    key = get_root_key("an administrator")[1]
    with make_fresh_sandbox("alt-p8") as box:
        box.put(support.PLACE, build_standalone_script("alt-p8"))
        box.put("/root/.ssh/authorized_keys", key, 0o600)
        support.apply(box).expect(0)
        assert box.run("readlink /root/.ssh/authorized_keys").stdout == "/etc/pve/priv/authorized_keys\n"
        run_rollback(box).expect(0)
        assert not box.exists("/etc/pve/priv") and key in box.read("/root/.ssh/authorized_keys")


@pytest.mark.weekly
def test_rollback_removes_a_key_pair_left_by_a_killed_run() -> None:
    """ssh-keygen is slow. A run that is killed meanwhile leaves a key pair that is not recorded in the store."""
    with make_fresh_sandbox("pve-9") as box:
        box.put(support.PLACE, support.build(describe_nodes("pve-9", tables='[ssh]\ntrust = "keys"'))["pve1"])
        before = snapshot_managed_files(box)
        box.put("/usr/sbin/ssh-keygen", '#!/bin/sh\n/usr/bin/ssh-keygen "$@"\nkill -KILL "$(cat /root/pid)"\n', 0o755)
        broken = box.run(f"sh -c 'echo $$ >/root/pid; exec sh {support.PLACE} apply --only trust'")
        assert broken.status == 137 and ".id_rsa.pvegen.pub" in box.run("ls -A /root/.ssh").stdout, broken
        box.run("rm /root/pid /usr/sbin/ssh-keygen").check()
        run_rollback(box).expect(0)
        assert_same_files(before, box)


@pytest.mark.weekly
def test_rollback_keeps_a_created_directory_that_a_daemon_has_written_to() -> None:
    """rrdcached writes its journal there. The directory and its contents stay, and everything else is restored."""
    with make_fresh_sandbox("alt-p8") as box:
        box.put(support.PLACE, build_standalone_script("alt-p8"))
        support.apply(box, "--only", "rrdcached").expect(0)
        box.put("/var/lib/rrdcached/journal/rrd.journal.1", "update\n")
        done = run_rollback(box).expect(0)
        assert "ok 1 - /var/lib/rrdcached/journal # SKIP kept: the directory is not empty" in done.stdout, done
        assert box.read("/var/lib/rrdcached/journal/rrd.journal.1") == "update\n"
        assert not box.exists("/var/lib/rrdcached/db") and not box.exists(support.STATE)


def test_rollback_rejects_invalid_options_and_the_wrong_host() -> None:
    with Sandbox("alt-p8", "pve1", start=True) as box:
        box.put(support.PLACE, build_standalone_script("alt-p8"))
        for words in (["--overwrite"], ["--from", "time"], ["--only", "nosuch"]):
            assert run_rollback(box, *words, tap=False).status == 64, words
        box.run("hostname other").check()
        assert run_rollback(box).status == 78


# Later manual edits -------------------------------------------------------------------------------------------------


@pytest.mark.trap("B19")
def test_rollback_keeps_and_reports_manually_edited_files() -> None:
    with make_fresh_sandbox("alt-p8") as box:
        box.put(support.PLACE, build_standalone_script("alt-p8"))
        before = snapshot_managed_files(box)
        support.apply(box).expect(0)
        box.run("echo '10.0.0.77 nas' >>/etc/hosts; echo Asia/Omsk >/etc/timezone").check()
        box.run("echo 'ZONE=Asia/Tomsk' >/etc/sysconfig/clock").check()
        done = run_rollback(box)
        assert done.status == 1, str(done)
        left = {point.description: point for point in done.tap.failures()}
        assert set(left) == {
            f"{p} was edited after this script wrote it, so it was not restored"
            for p in ("/etc/timezone", "/etc/sysconfig/clock")
        }
        point = left["/etc/sysconfig/clock was edited after this script wrote it, so it was not restored"]
        kept = f"{STORE}/first/etc/sysconfig/clock"
        assert "+ZONE=Asia/Tomsk" in point.yaml["diff"] and kept in point.yaml["help"]
        assert box.read(kept) == ADMIN_FILES["/etc/sysconfig/clock"]
        # In an edited file, the managed lines are removed and the rest stays.
        assert box.read("/etc/hosts") == ADMIN_FILES["/etc/hosts"] + "10.0.0.77 nas\n"
        changed = {
            c.path for c in diff_trees(before, snapshot_managed_files(box)) if not c.path.startswith(support.STATE)
        }
        # PVE's own services create root's keys and their directory.
        changed = {path for path in changed if not path.startswith("/root/.ssh") and not path.endswith("/sshd_config")}
        assert changed == {"/etc/hosts", "/etc/timezone", "/etc/sysconfig/clock"}
        # Once the files are restored manually, there is nothing left to report.
        box.run(f"cp -a {kept} /etc/sysconfig/clock; rm /etc/timezone").check()
        run_rollback(box).expect(0)
        assert not box.exists(support.STATE)


@pytest.mark.weekly
@pytest.mark.trap("B19")
def test_rollback_keeps_a_manual_edit_made_between_two_applies() -> None:
    """The second apply writes the managed block again, into a file that was edited in the meantime."""
    with make_fresh_sandbox("alt-p8") as box:
        box.put(support.PLACE, build_standalone_script("alt-p8"))
        support.apply(box, "--only", "names").expect(0)
        box.run("sed -i '/BEGIN pvegen/,/END pvegen/d' /etc/hosts; echo '10.0.0.77 nas' >>/etc/hosts").check()
        support.apply(box, "--only", "names").expect(0)
        run_rollback(box).expect(0)
        assert box.read("/etc/hosts") == ADMIN_FILES["/etc/hosts"] + "10.0.0.77 nas\n"


def test_rollback_reports_a_replaced_line_that_it_cannot_restore() -> None:
    hosts = "127.0.0.1 localhost pve1\n"
    with Sandbox("alt-p8", "pve1", files={"/etc/hosts": hosts}) as box:
        box.put(support.PLACE, build_standalone_script("alt-p8"))
        support.apply(box, "--only", "names").expect(0)
        box.run("echo '10.0.0.77 nas' >>/etc/hosts").check()
        done = run_rollback(box)
        assert done.status == 1 and f"-{hosts}" in done.tap.failures()[-1].yaml["diff"], str(done)


def test_rollback_restores_the_original_lines_and_keeps_one_added_after_the_block() -> None:
    hosts = "127.0.0.1 localhost\n127.0.1.1 pve1.example.org pve1\n10.0.0.9 nas\n=======\n"
    with Sandbox("pve-9", "pve1", files={"/etc/hosts": hosts}) as box:
        box.put(support.PLACE, build_standalone_script("pve-9"))
        support.apply(box, "--only", "names").expect(0)
        assert "127.0.1.1" not in box.read("/etc/hosts")
        box.run("sed -i '/^# END pvegen/a 10.0.0.8 printer' /etc/hosts").check()
        run_rollback(box).expect(0)
        assert sorted(box.read("/etc/hosts").splitlines()) == sorted([*hosts.splitlines(), "10.0.0.8 printer"])


def test_rollback_does_not_duplicate_a_line_that_was_restored_manually() -> None:
    first = "127.0.0.1 localhost\n10.0.0.9 pve1.example.org pve1 mail\n10.0.0.8 nas\n"
    with Sandbox("pve-9", "pve1", files={"/etc/hosts": first}) as box:
        box.put(support.PLACE, build_standalone_script("pve-9"))
        support.apply(box, "--only", "names").expect(0)
        assert "10.0.0.9 mail" in box.read("/etc/hosts")
        box.run(
            "sed -i -e 's/^10.0.0.9 .*/10.0.0.9 pve1.example.org pve1 mail/' -e '$a 10.0.0.7 printer' /etc/hosts"
        ).check()
        run_rollback(box).expect(0)
        assert box.read("/etc/hosts") == first + "10.0.0.7 printer\n"


@pytest.mark.weekly
def test_rollback_does_not_attribute_an_existing_permit_root_login_line_to_pvecm() -> None:
    """pvecm changes nothing if the file already contains "PermitRootLogin yes", even in a Match block."""
    original = "Port 22\nPermitRootLogin prohibit-password\nMatch Address 10.0.0.0/24\nPermitRootLogin yes\n"
    with make_fresh_sandbox("pve-9") as box:
        box.put("/etc/ssh/sshd_config", original)
        two = describe_nodes("pve-9", 2)
        box.put(support.PLACE, support.build(two)["pve1"])
        support.apply(box, "--only", "root-login").expect(0)
        box.run("sed -i 's/^Port 22/Port 22\\nUseDNS no/' /etc/ssh/sshd_config").check()
        run_rollback(box).expect(0)
        assert box.read("/etc/ssh/sshd_config") == original.replace("Port 22", "Port 22\nUseDNS no")


def test_rollback_reloads_a_service_that_a_killed_run_had_not_restarted() -> None:
    with make_fresh_sandbox("pve-9") as box:
        box.put(
            support.PLACE,
            support.build(
                support.replace_each(support.ONE, ("{target}", "pve-9")) + LIMITS + '[time]\nservers = ["10.0.0.1"]\n'
            )["pve1"],
        )
        support.apply(box, "--only", "time").expect(0)
        # Simulates a run that was killed before the restart, followed by a reboot.
        box.run(f"sed -i '/ tell$/d' {STORE}/units && touch {STORE}/pending/chrony && systemctl restart chrony").check()
        box.forget_calls()
        run_rollback(box).expect(0)
        assert ["reload-or-try-restart", "chrony"] in [list(words[-2:]) for words in support.list_unit_changes(box)]


@pytest.mark.weekly
def test_a_service_is_reloaded_when_only_a_second_rollback_restores_its_file() -> None:
    with make_fresh_sandbox("pve-9") as box:
        box.run("systemctl start chrony").check()
        box.put(
            support.PLACE,
            support.build(
                support.replace_each(support.ONE, ("{target}", "pve-9")) + LIMITS + '[time]\nservers = ["10.0.0.1"]\n'
            )["pve1"],
        )
        support.apply(box, "--only", "time").expect(0)
        box.run("mount --bind /etc/chrony/chrony.conf /etc/chrony/chrony.conf").check()
        assert run_rollback(box).status == 1
        box.run("umount /etc/chrony/chrony.conf").check()
        box.forget_calls()
        run_rollback(box).expect(0)
        assert ["reload-or-try-restart", "chrony"] in [list(words[-2:]) for words in support.list_unit_changes(box)]
        assert not box.exists(STORE)


@pytest.mark.weekly
def test_rollback_does_not_partly_restore_a_manually_edited_network() -> None:
    with make_fresh_sandbox("alt-p8") as box:
        box.put(support.PLACE, build_standalone_script("alt-p8"))
        support.apply(box).expect(0)
        box.run("echo '# mine' >>/etc/net/ifaces/vmbr0/options").check()
        net = box.tree("/etc/net")
        box.forget_calls()
        done = run_rollback(box)
        assert done.status == 1 and "/etc/net/ifaces/vmbr0/options was edited after this script wrote it" in str(
            done.failures
        )
        assert diff_trees(net, box.tree("/etc/net")) == []
        assert not [
            words
            for words in support.list_unit_changes(box)
            if words[-1] == "network" and words[1] in ("stop", "start")
        ]


def test_a_service_that_ran_before_the_first_apply_runs_after_rollback() -> None:
    with make_fresh_sandbox("pve-9") as box:
        text = support.replace_each(support.ONE, ("{target}", "pve-9")) + LIMITS
        box.run("systemctl start chrony").check()
        box.put(support.PLACE, support.build(text + '[time]\nservers = ["10.0.0.1"]\n')["pve1"])
        support.apply(box, "--only", "time").expect(0)
        box.run("systemctl stop chrony").check()  # as if it had crashed
        support.apply(box, "--only", "time").expect(0)
        run_rollback(box).expect(0)
        assert box.run("systemctl is-active chrony").stdout == "active\n"


def build_script_for_address(address: str) -> str:
    """Returns the script for a node with that address."""
    return support.build(support.replace_each(support.ONE, ("{target}", "pve-9"), ("10.0.0.251", address)) + LIMITS)[
        "pve1"
    ]


@pytest.mark.weekly
def test_a_manual_line_in_a_managed_stanza_survives_a_second_change_and_rollback() -> None:
    with make_fresh_sandbox("pve-9") as box:
        box.put(support.PLACE, build_script_for_address("10.0.0.77"))
        support.apply(box, "--only", "bridge").expect(0)
        box.run(
            "sed -i '/address 10.0.0.77/a \\\\tmtu 1400' /etc/network/interfaces && ip link set vmbr0 mtu 1400"
        ).check()
        box.put(support.PLACE, build_script_for_address("10.0.0.78"))
        support.apply(box, "--only", "bridge").expect(0)
        assert "\tmtu 1400" in box.read("/etc/network/interfaces").splitlines()
        done = run_rollback(box)
        assert done.status == 1 and "/etc/network/interfaces was edited after this script wrote it" in str(
            done.failures
        ), str(done)
        assert "\tmtu 1400" in box.read("/etc/network/interfaces").splitlines()


@pytest.mark.weekly
def test_rollback_keeps_a_line_added_after_a_network_change_at_boot() -> None:
    with make_fresh_sandbox("pve-9") as box:
        first = box.read("/etc/network/interfaces")
        box.put(support.PLACE, build_script_for_address("10.0.0.77"))
        support.apply(box, "--only", "bridge", "--activate", "reboot").expect(1)
        box.reboot()
        box.run("until [ -e /etc/pvegen-switch/is-kept ]; do sleep 0.1; done", timeout=60).check()
        box.run("printf '\\niface eth9 inet manual\\n' >>/etc/network/interfaces").check()
        run_rollback(box).expect(0)
        assert box.read("/etc/network/interfaces") == f"{first}\niface eth9 inet manual\n"


@pytest.mark.weekly
def test_rollback_keeps_dns_servers_set_manually_between_two_network_changes() -> None:
    with make_fresh_sandbox("pve-9") as box:
        box.put("/etc/resolv.conf", "nameserver 10.0.0.53\n")
        box.put(support.PLACE, build_script_for_address("10.0.0.77"))
        support.apply(box, "--only", "bridge").expect(0)
        box.put("/etc/resolv.conf", "nameserver 10.0.0.54\n")
        box.put(support.PLACE, build_script_for_address("10.0.0.78"))
        support.apply(box, "--only", "bridge").expect(0)
        run_rollback(box).expect(0)
        assert box.read("/etc/resolv.conf") == "nameserver 10.0.0.54\n"


@pytest.mark.weekly
@pytest.mark.parametrize("set_since", ["", "nameserver 10.0.0.54\n"])
def test_rollback_restores_the_dns_servers_after_a_network_change_at_boot(set_since: str) -> None:
    """systemd completes the change at boot, without a script run. DNS servers that are set manually later are kept."""
    text = support.replace_each(
        support.ONE, ("{target}", "alt-p11"), ("[network]", '[network]\nnameservers = ["10.0.0.53"]')
    )
    with make_fresh_sandbox("alt-p11") as box:
        box.put(support.PLACE, support.build(text + LIMITS)["pve1"])
        box.put("/etc/resolv.conf", "nameserver 10.0.0.99\n")
        support.apply(box, "--only", "bridge", "--activate", "reboot").expect(1)
        box.reboot()
        box.run("until [ -e /etc/pvegen-switch/is-kept ]; do sleep 0.1; done", timeout=60).check()
        box.run("while systemctl is-active pvegen-switch; do sleep 0.1; done", timeout=60).check()
        assert "nameserver 10.0.0.53" in box.read("/etc/resolv.conf")
        if set_since:
            box.put("/etc/resolv.conf", set_since)
        run_rollback(box).expect(0)
        assert box.read("/etc/resolv.conf") == (set_since or "nameserver 10.0.0.99\n")


def test_rollback_restores_the_interface_stanzas_that_apply_replaced() -> None:
    """Without them the node would have no network at its next boot."""
    with make_fresh_sandbox("alt-p11") as box:
        box.put(support.PLACE, build_standalone_script("alt-p11"))
        first = box.read("/etc/network/interfaces")
        support.apply(box, "--only", "bridge").expect(0)
        box.run(
            "printf '\\nauto vmbr9\\niface vmbr9 inet manual\\n\\tbridge-ports none\\n' >>/etc/network/interfaces"
        ).check()
        net = read_addresses_and_routes(box)
        done = run_rollback(box)
        now = box.read("/etc/network/interfaces")
        assert "pvegen" not in now and "iface vmbr9 inet manual" in now
        for line in first.splitlines():
            assert line in now.splitlines(), (line, now, str(done))
        assert done.status == 0, str(done)
        box.run("ip link del vmbr9")
        assert read_addresses_and_routes(box) == net


@pytest.mark.weekly
def test_rollback_does_not_take_down_a_bridge_with_guests() -> None:
    with make_fresh_sandbox("alt-p8") as box:
        box.put(support.PLACE, build_standalone_script("alt-p8"))
        support.apply(box).expect(0)
        box.run("ip link add tap100i0 type veth peer name x && ip link set tap100i0 master vmbr0").check()
        net = box.tree("/etc/net")
        done = run_rollback(box)
        assert done.status == 1 and "the network change would disconnect guests: " in str(done.failures)
        assert diff_trees(net, box.tree("/etc/net")) == []


# One step alone -----------------------------------------------------------------------------------------------------

STEPS = ("time", "bridge", "names", "rrdcached", "stub", "services", "manager")


@pytest.mark.weekly
def test_rolling_back_one_step_at_a_time_restores_the_original_state() -> None:
    """Each rollback affects only its own step. After the last one, no change remains."""
    with make_fresh_sandbox("alt-p8") as box:
        box.put(support.PLACE, build_standalone_script("alt-p8"))
        box.run(FIRST_START).check()
        before, units_before = snapshot_managed_files(box), read_managed_units(box)
        support.apply(box).expect(0)
        for step in reversed(STEPS):
            others = {s for s in STEPS if s != step}
            done = run_rollback(box, "--only", step).expect(0)
            assert not any(re.search(rf"^# Subtest: {other}$", done.stdout, re.M) for other in others)
            assert not re.search(rf"^{step} ", box.run(f"cat {STORE}/paths").stdout, re.M)
        assert_same_files(before, box)
        assert read_managed_units(box) == units_before


def test_a_file_shared_by_two_steps_is_restored_only_by_a_full_rollback() -> None:
    with Nodes(describe_nodes("alt-p11", 2, tables='[ssh]\nroot_login = "prohibit-password"'), ["pve1"]) as nodes:
        box = nodes["pve1"]
        first = box.read(SSHD)
        for name in ("ssh", "root-login"):
            nodes.apply("pve1", "--only", name).expect(0)
        now = box.read(SSHD)
        assert "rollback without --only" in nodes.call("pve1", "rollback", "--only", "ssh").expect(0).stdout
        assert box.read(SSHD) == now
        nodes.call("pve1", "rollback").expect(0)
        assert box.read(SSHD) == first and not box.exists(support.STATE)


def test_rollback_does_not_restore_a_file_that_sshd_rejects() -> None:
    with Nodes(describe_nodes("alt-p8", 2), ["pve1"]) as nodes:
        box = nodes["pve1"]
        nodes.apply("pve1", "--only", "ssh").expect(0)
        now = box.read(SSHD)
        store = f"{support.STATE}/mypve"
        box.run(f"echo Nonsense >>{store}/first{SSHD}").check()
        done = nodes.call("pve1", "rollback")
        assert done.status == 1 and "rejects the new content" in done.stdout, str(done)
        assert box.read(SSHD) == now


# In a cluster -------------------------------------------------------------------------------------------------------


@pytest.mark.core("alt-p11")
@pytest.mark.trap("B20")
@pytest.mark.parametrize("target", TARGETS)
def test_rollback_keeps_everything_that_a_cluster_member_needs(target: str) -> None:
    with restore_pair(target) as nodes:
        nodes.apply("pve2").expect(0)
        for name in ("pve2", "pve1"):
            box = nodes[name]
            kept = {path: box.read(path) for path in ("/etc/hosts", SSHD, "/etc/corosync/corosync.conf")}
            net, access = read_addresses_and_routes(box), read_root_login_settings(box)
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
            assert (read_addresses_and_routes(box), read_root_login_settings(box)) == (net, access)
            assert ours and [path for path in ours if box.tree(path) == ours[path]] == [], "files of the time step stay"
            assert box.calls("pvecm") == []
            touched = {unit for words in support.list_unit_changes(box) for unit in words[2:]}
            assert not touched & {"corosync", "pve-cluster", "sshd", "pvedaemon", "pveproxy"}, touched
            again = nodes.call(name, "rollback").expect(0)
            assert "# SKIP" in again.stdout
        for name in nodes.node:
            nodes.apply(name).expect(0)
            nodes.verify(name).expect(0)


@pytest.mark.weekly
def test_rollback_closes_the_root_login_that_admit_opened() -> None:
    with restore_pair("alt-p11") as nodes:
        box = nodes["pve1"]
        before = read_root_login_settings(box)
        nodes.call("pve1", "admit").expect(0)
        assert read_root_login_settings(box) != before
        nodes.call("pve1", "rollback").expect(0)
        assert read_root_login_settings(box) == before


# Killed runs --------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class AppliedNode:
    """A saved node after a complete apply, its original state, and the number of processes that a rollback starts."""

    saved: Saved
    before: Tree
    units: dict[str, str]
    addresses: str
    commands: dict[str, int]


def get_applied_node(target: str) -> AppliedNode:
    return make_once(f"applied {target}", functools.partial(_create_applied_node, target))


def _create_applied_node(target: str) -> AppliedNode:
    with make_fresh_sandbox(target) as box:
        box.put(support.PLACE, build_standalone_script(target))
        box.run(FIRST_START).check()
        before, units_before, net = snapshot_managed_files(box), read_managed_units(box), read_addresses_and_routes(box)
        support.apply(box).expect(0)
        saved = box.save()
    with Sandbox(target, "pve1", saved=saved) as box:
        words = ["strace", "-qq", "-o", "/tmp/calls", "-e", "trace=vfork,clone", "-e", "signal=none"]
        box.run([*words, "dash", support.PLACE, "rollback"], timeout=120).check()
        text = box.read("/tmp/calls")
        counts = {call: len(re.findall(rf"^{call}\(", text, re.M)) for call in ("vfork", "clone")}
    return AppliedNode(saved, before, units_before, net, counts)


def run_and_kill(box: Sandbox, call: str, kind: str, n: int) -> int:
    words = ["strace", "-qq", "-o", "/dev/null", "-e", f"inject={kind}:signal=KILL:when={n}"]
    status = box.run([*words, "dash", support.PLACE, call], timeout=120).status
    support.wait_for_lock_release(box)
    return status


@pytest.mark.weekly
@pytest.mark.trap("B19")
@pytest.mark.parametrize("kind", ["vfork", "clone"])
def test_a_rollback_killed_at_any_point_is_completed_by_the_next(kind: str) -> None:
    node = get_applied_node("alt-p8")
    count = node.commands[kind]
    for n in range(3, count + 1, 1 if EVERY else max(1, count // 3)):
        with Sandbox("alt-p8", "pve1", saved=node.saved) as box:
            # The number of polls for the end of the network change varies between runs.
            assert run_and_kill(box, "rollback", kind, n) in ((137,) if n < count * 0.7 else (0, 137)), n
            run_rollback(box).expect(0)
            assert_same_files(node.before, box)
            assert read_managed_units(box) == node.units, n
            assert read_addresses_and_routes(box) == node.addresses, n
            assert list_leftover_files(box) == [] and not box.exists(support.STATE), n


@pytest.mark.weekly
def test_an_apply_killed_at_any_point_can_be_rolled_back() -> None:
    for n in range(20, 500, 1 if EVERY else 120):
        with make_fresh_sandbox("alt-p11") as box:
            box.put(support.PLACE, build_standalone_script("alt-p11"))
            box.run(FIRST_START).check()
            before, units_before, net = (
                snapshot_managed_files(box),
                read_managed_units(box),
                read_addresses_and_routes(box),
            )
            if run_and_kill(box, "apply", "clone", n) != 137:
                break
            run_rollback(box).expect(0)
            assert_same_files(before, box)
            assert (read_managed_units(box), read_addresses_and_routes(box)) == (units_before, net), n
            assert list_leftover_files(box) == [], n


# A store without its index ------------------------------------------------------------------------------------------


@pytest.mark.weekly
def test_rollback_refuses_a_store_without_its_index() -> None:
    """Without the index, original files cannot be distinguished from files that the script created."""
    with make_fresh_sandbox("alt-p8") as box:
        box.put(support.PLACE, build_standalone_script("alt-p8"))
        support.apply(box).expect(0)
        box.remove(f"{STORE}/paths")
        before = snapshot_managed_files(box)
        done = run_rollback(box)
        assert done.status in (1, 78) and "paths, the index of the original files, is damaged" in done.stdout, str(done)
        assert diff_trees(before, snapshot_managed_files(box)) == []
