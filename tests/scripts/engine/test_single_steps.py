"""Tests that a script checks its assumptions for a single step, a damaged member and a reinstalled node."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
from helpers.messages import has_script_message
from sandbox import Sandbox

from scripts import support
from scripts.applied_nodes import restore_first_member
from scripts.join_support import restore_pair, wait
from scripts.nodes import Nodes, describe_nodes, describe_plain_nodes, get_bail_reason, read_root_login_settings

pytestmark = pytest.mark.sandbox

SSHD = "/etc/openssh/sshd_config"
BEFORE = ("time", "bridge", "mirror", "names", "ssh", "trust", "rrdcached", "stub")


def list_create_and_add_calls(box: Sandbox) -> list[list[str]]:
    """Returns the pvecm calls that create or join a cluster."""
    return [words for words in box.calls("pvecm") if words[1] in ("create", "add")]


@pytest.mark.weekly
def test_create_is_refused_until_the_root_login_step_has_run() -> None:
    """pvecm would set PermitRootLogin to yes, and the previous value would be lost."""
    with Nodes(describe_nodes("alt-p8", 2), ["pve1"]) as nodes:
        box = nodes["pve1"]
        box.put(SSHD, "Port 22\nPermitRootLogin without-password\n", 0o600)
        for step in BEFORE:
            nodes.apply("pve1", "--only", step).expect(0)
        refused = nodes.apply("pve1", "--from", "create").expect(78)
        assert refused.failures == ["create: PermitRootLogin is not configured yet; pvecm would set it to yes"]
        assert "Run all steps: sh /root/pve1.sh apply" in refused.tap.failures()[0].yaml["help"]
        assert list_create_and_add_calls(box) == []
        nodes.apply("pve1").expect(0)
        assert read_root_login_settings(box)[0] == "prohibit-password"


def test_create_is_refused_if_the_hostname_resolves_to_another_local_address() -> None:
    """The node's name resolves to its address in the storage network."""
    with Nodes(describe_plain_nodes("alt-p11", 2), ["pve1"]) as nodes:
        box = nodes["pve1"]
        box.run(
            "ip address add 192.168.5.10/24 dev eth0; echo '192.168.5.10 pve1.example.org pve1' >>/etc/hosts"
        ).check()
        box.run("systemctl start pve-cluster").check()
        nodes.apply("pve1", "--only", "root-login").expect(0)
        refused = nodes.apply("pve1", "--only", "create").expect(78)
        assert 'pve1 resolves to "192.168.5.10", which is not its address' in refused.failures[0]
        assert list_create_and_add_calls(box) == []


@pytest.mark.weekly
def test_create_is_refused_if_the_hostname_resolves_to_a_wrong_address() -> None:
    with Nodes(describe_plain_nodes("alt-p11", 2), ["pve1"]) as nodes:
        box = nodes["pve1"]
        box.run("rm -f /etc/corosync/corosync.conf; echo '10.9.9.9 pve1.example.org pve1' >>/etc/hosts").check()
        box.run("systemctl start pve-cluster").check()
        nodes.apply("pve1", "--only", "root-login").expect(0)
        refused = nodes.apply("pve1", "--only", "create").expect(78)
        assert refused.failures == [
            'create: pve1 resolves to "10.9.9.9", which is not its address; pvecm would record that permanently'
        ]
        assert list_create_and_add_calls(box) == []
        nodes.apply("pve1").expect(0)
        nodes.verify("pve1").expect(0)


# Later damage -------------------------------------------------------------------------------------------------------


@pytest.mark.weekly
@pytest.mark.trap("K1")
def test_a_reinstalled_first_node_does_not_create_a_second_cluster() -> None:
    with restore_pair("alt-p11") as nodes:
        nodes.apply("pve2").expect(0)
        nodes["pve1"].close()
        fresh = nodes.add("pve1")
        public = fresh.read("/root/.ssh/id_rsa.pub")
        nodes["pve2"].run("pvecm expected 1").check()
        wait(nodes["pve2"], "grep -q '\"quorate\": 1' /etc/pve/.members")
        # Root's key here is the one that the cluster knows, as if it had been restored from a backup.
        assert public.split()[1] in nodes["pve2"].read("/etc/pve/priv/authorized_keys")
        fresh.run("ssh-keyscan 10.0.0.252 2>/dev/null >/root/.ssh/known_hosts").check()
        stopped = nodes.apply("pve1").expect(78)
        assert "already in a cluster: pve2" in get_bail_reason(stopped)
        assert has_script_message(stopped.tap.failures()[-1].yaml["help"], "create.exists_do")
        assert list_create_and_add_calls(fresh) == []


@pytest.mark.weekly
def test_a_node_whose_membership_cannot_be_queried_is_reported() -> None:
    """A first node that was reinstalled with another key cannot be distinguished from a new one."""
    with Nodes(describe_plain_nodes("alt-p8", 2)) as nodes:
        nodes["pve2"].run("setsid python3 -m http.server -d /var/empty 8006 >/dev/null 2>&1 &").check()
        wait(nodes["pve2"], "ss -tln | grep -q :8006")
        assert has_script_message(nodes.apply("pve1").expect(0).stdout, "create.silent", names="pve2")


@pytest.mark.weekly
@pytest.mark.parametrize("running", [["pve1", "pve2"], ["pve1"]])
def test_a_plan_names_each_node_without_a_login_and_apply_one_that_is_off(running: list[str]) -> None:
    is_off = "pve2" not in running
    with Nodes(describe_plain_nodes("alt-p8", 2), running) as nodes:
        nodes.call("pve1", "plan", "/root/plan").expect(2)
        assert has_script_message(nodes["pve1"].read("/root/plan"), "create.unknown", names="pve2")
        assert has_script_message(nodes.apply("pve1").expect(0).stdout, "create.silent") == is_off


@pytest.mark.weekly
def test_a_standalone_node_with_a_renewed_certificate_does_not_count_as_a_member() -> None:
    """Like a cluster member, it serves the second certificate issued by its CA. Root can log in by key."""
    with Nodes(describe_plain_nodes("alt-p11", 2)) as nodes:
        first, other = nodes["pve1"], nodes["pve2"]
        other.put("/root/.ssh/authorized_keys", first.read("/root/.ssh/id_rsa.pub"), 0o600)
        nodes.prepare("pve2")
        other.run("pvecm updatecerts --force && pvecm updatecerts --force && systemctl restart pveproxy").check()
        first.run("ssh-keyscan 10.0.0.252 2>/dev/null >/root/.ssh/known_hosts").check()
        shown = first.run(
            "openssl s_client -connect 10.0.0.252:8006 </dev/null 2>/dev/null | openssl x509 -noout -serial"
        ).check()
        assert shown.stdout.rstrip() != "serial=01"
        nodes.apply("pve1").expect(0)


@pytest.fixture(scope="module")
def member() -> Iterator[Nodes]:
    """Yields the nodes after pve1 has created its cluster. Every test repairs what it damages."""
    with restore_first_member(describe_plain_nodes("alt-p11", 2)) as nodes:
        yield nodes


def test_the_create_step_changes_nothing_on_a_member_without_pvegen_state(member: Nodes) -> None:
    box = member["pve1"]
    box.run("mv /var/lib/pvegen/mypve /root/state").check()
    assert member.call("pve1", "apply", "--only", "create").expect(0).changes == 0
    member.call("pve1", "verify", "--only", "create").expect(0)
    box.run("rm -rf /var/lib/pvegen/mypve; mv /root/state /var/lib/pvegen/mypve").check()


DAMAGES = {
    "no key of corosync": (
        "mv /etc/corosync/authkey /root/",
        "mv /root/authkey /etc/corosync/",
        "pve1 has no quorum in cluster mypve, or its files in /etc/corosync are missing or outdated",
    ),
    "no configuration of corosync": (
        "mv /etc/corosync/corosync.conf /root/",
        "mv /root/corosync.conf /etc/corosync/",
        "pve1 has no quorum in cluster mypve, or its files in /etc/corosync are missing or outdated",
    ),
}


@pytest.mark.core("no configuration")
@pytest.mark.trap("C3")
@pytest.mark.parametrize("name", DAMAGES)
def test_verify_of_the_create_step_detects_missing_corosync_files(member: Nodes, name: str) -> None:
    damage, repair, message = DAMAGES[name]
    member.call("pve1", "verify", "--only", "create").expect(0)
    member["pve1"].run(damage).check()
    assert member.call("pve1", "verify", "--only", "create").expect(1).failures == [message]
    member["pve1"].run(repair).check()
    member.verify("pve1").expect(0)


def test_a_disabled_sshd_is_detected_and_enabled(member: Nodes) -> None:
    box = member["pve1"]
    box.run("systemctl disable sshd; systemctl stop sshd").check()
    assert "sshd" in str(member.call("pve1", "verify", "--only", "ssh").expect(1).failures)
    member.call("pve1", "apply", "--only", "ssh").expect(0)
    member.call("pve1", "verify", "--only", "ssh").expect(0)
    assert box.run("systemctl is-enabled sshd && systemctl is-active sshd").status == 0


KILL = "pkill -KILL -f '^[^ ]*sh /root/pve1.sh apply'; sleep 1"


@pytest.mark.weekly
def test_a_killed_run_leaves_no_incomplete_key_pair() -> None:
    """ssh-keygen writes the two files one after the other. A run that is killed in between leaves neither."""
    with Nodes(describe_plain_nodes("alt-p11", 2, tables='[ssh]\ntrust = "keys"'), ["pve1"], key=False) as nodes:
        box = nodes["pve1"]
        box.put("/usr/sbin/ssh-keygen", f'#!/bin/sh\n/usr/bin/ssh-keygen "$@"\n{KILL}\n', 0o755)
        assert nodes.apply("pve1", "--only", "trust", tap=False).status == 137
        assert not box.exists("/root/.ssh/id_rsa")
        box.remove("/usr/sbin/ssh-keygen")
        # The child processes of the killed run hold its lock until they exit.
        box.run("flock /run/pvegen/lock true").check()
        nodes.apply("pve1", "--only", "trust").expect(0)
        assert box.run("ssh-keygen -y -f /root/.ssh/id_rsa").check().stdout.split()[1] in box.read(
            "/root/.ssh/id_rsa.pub"
        )
        assert [name for name in box.run("ls -A /root/.ssh").stdout.split() if "pvegen" in name] == []


@pytest.mark.weekly
def test_a_unit_that_a_change_has_started_is_not_started_again(alone: Sandbox) -> None:
    alone.run("systemctl stop rrdcached").check()
    alone.forget_calls()
    support.apply(alone).expect(0)
    started = [words for words in support.list_unit_changes(alone) if "rrdcached" in str(words[2:])]
    assert [words[1] for words in started] == ["restart", "enable"]
    assert re.search(r"^rrdcached \w+ inactive rrdcached tell$", alone.read("/var/lib/pvegen/alone/units"), re.M)


@pytest.mark.weekly
def test_a_missing_time_service_is_reported_as_one_failure(alone: Sandbox) -> None:
    support.apply(alone).expect(0)
    alone.run("rm -f /usr/lib/systemd/system/ntpd.service /usr/lib/systemd/system/chronyd.service "
              "/usr/lib/systemd/system/openntpd.service /usr/lib/systemd/system/systemd-timesyncd.service")  # fmt: skip
    alone.run("rm -rf /var/lib/standin/sysv/ntpd /etc/init.d/ntpd /etc/rc.d/init.d/ntpd")
    failures = support.run(alone, "verify", "--only", "time").expect(1).failures
    assert len(failures) == 1 and "no time service is available" in failures[0]


def test_a_bridge_with_stp_enabled_keeps_it() -> None:
    """The description has no key for STP."""
    with Nodes(describe_nodes("alt-p11", 1, network="mtu = 1400"), ["pve1"], key=False) as nodes:
        box = nodes["pve1"]
        box.run("sed -i 's/bridge-stp off/bridge-stp on/; s/bridge-fd 0/bridge-fd 2/' /etc/network/interfaces").check()
        box.run("ifreload -a").check()
        nodes.apply("pve1", "--only", "bridge").expect(0)
        text = box.read("/etc/network/interfaces")
        assert "bridge-stp on" in text and "bridge-fd 2" in text and "mtu 1400" in text
        assert box.read("/sys/class/net/vmbr0/bridge/stp_state").strip() != "0"
        nodes.call("pve1", "verify", "--only", "bridge").expect(0)


@pytest.mark.weekly
def test_the_suggested_reset_fixes_a_node_that_loaded_the_example_corosync_conf(alone: Sandbox) -> None:
    alone.run("echo '10.0.0.251 pve1' >>/etc/hosts; systemctl start pve-cluster").check()
    refused = support.apply(alone).expect(78)
    help_text = refused.tap.find("this node belongs to cluster - (members: -)").yaml["help"]
    alone.run(help_text.partition("then reset this node: ")[2].partition("; then run apply again")[0]).check()
    support.apply(alone).expect(0)
    support.verify(alone).expect(0)


@pytest.fixture
def alone() -> Iterator[Sandbox]:
    with Sandbox("alt-p8", "pve1") as box:
        box.put(support.PLACE, support.build(support.ONE.format(target="alt-p8"))["pve1"])
        yield box
