"""Tests the differences between releases by inspecting the node after apply.

The expected values are repeated here manually, so that a wrong fact in a target's file makes a test fail.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Iterator, Mapping

import pytest
from sandbox import Sandbox, Tree
from sandbox.requirements import require_system

from pvegen import targets
from scripts import support
from scripts.nodes import Nodes, describe_nodes

pytestmark = pytest.mark.sandbox

NAMES = targets.list_builtin_target_names()
ETCNET = ["alt-p8", "alt-p8-pve5", "alt-p9", "alt-p10"]
TIME = {
    **dict.fromkeys(["alt-p8", "alt-p8-pve5"], ("/etc/ntpd.conf", "server 10.0.0.1")),
    **dict.fromkeys(["alt-p9", "alt-p10", "alt-p11"], ("/etc/chrony.conf", "server 10.0.0.1 iburst")),
    **dict.fromkeys(["pve-7", "pve-8", "pve-9"], ("/etc/chrony/chrony.conf", "server 10.0.0.1 iburst")),
    "pve-6": ("/etc/systemd/timesyncd.conf", "NTP=10.0.0.1"),
}
"""{target: (the file of its time service, the line for a server)}."""


class FirstNode:
    """The first of two nodes, after apply.

    `before` maps paths to their original text. `creates` and `units` are the recorded pvecm and systemctl calls.
    """

    def __init__(self, target: str, box: Sandbox, before: Mapping[str, str]) -> None:
        self.target, self.box, self.before = target, box, before
        self.debian = target.startswith("pve-")
        self.creates = [words[1:] for words in box.calls("pvecm") if words[1] == "create"]
        self.units = support.list_unit_changes(box)

    @functools.cached_property
    def changes(self) -> Tree:
        return self.box.changes()


@pytest.fixture(scope="module", params=NAMES)
def first(request: pytest.FixtureRequest) -> Iterator[FirstNode]:
    require_system(request.param)
    text = describe_nodes(request.param, 2, tables='[time]\nservers = ["10.0.0.1"]\n')
    with Nodes(text, ["pve1"]) as nodes:
        before = {path: nodes["pve1"].read(path) for path in ("/etc/hosts", "/etc/nsswitch.conf")}
        nodes.apply("pve1").expect(0)
        yield FirstNode(request.param, nodes["pve1"], before)


@pytest.mark.weekly
def test_the_guests_unit_is_started_only_where_systemd_allows_a_manual_start(first: FirstNode) -> None:
    """The unit is pve-manager on PVE 4. Since 5.0-32 it is pve-guests, which may only be started at boot."""
    started = {unit.removesuffix(".service") for words in first.units if words[1] == "start" for unit in words[2:]}
    if first.target == "alt-p8":
        assert "pve-manager" in started
        assert first.box.run("systemctl is-active pve-manager").stdout == "active\n"
    else:
        assert not started & {"pve-manager", "pve-guests"}
        assert first.box.run("systemctl is-enabled pve-guests").stdout == "enabled\n"
        refused = first.box.run("systemctl start pve-guests")
        assert refused.status != 0 and "may be requested by dependency only" in refused.stderr


@pytest.mark.weekly
def test_the_rrdcached_configuration_is_written_only_on_p8(first: FirstNode) -> None:
    old = first.target in ("alt-p8", "alt-p8-pve5")
    assert any(path.startswith(("/etc/sysconfig/rrdcached", "/etc/default/rrdcached")) for path in first.changes) == old
    if old:
        template = "/usr/share/doc/pve-cluster/rrdcached.sysconfig"
        assert first.box.read("/etc/sysconfig/rrdcached") == first.box.read(template)
        assert first.box.run("ls -d /var/lib/rrdcached/db /var/lib/rrdcached/journal").status == 0


@pytest.mark.weekly
def test_corosync_3_is_given_its_address_as_a_link(first: FirstNode) -> None:
    """Corosync 2, in PVE 4 and 5, takes the address from the node's name."""
    links = [] if first.target in ("alt-p8", "alt-p8-pve5") else ["--link0", "10.0.0.251"]
    assert first.creates == [["create", "mypve", *links]]
    conf = first.box.read("/etc/pve/corosync.conf")
    assert ("linknumber: 0" in conf) == bool(links) and ("bindnetaddr" in conf) != bool(links)


def test_time_servers_are_written_only_to_the_time_service_of_the_release(first: FirstNode) -> None:
    path, line = TIME[first.target]
    assert line in first.box.read(path).splitlines()
    assert {other for other, _ in TIME.values() if other in first.changes} == {path}


def test_the_ssh_step_uses_the_directory_and_unit_of_the_release(first: FirstNode) -> None:
    folder, unit = ("/etc/ssh", "ssh") if first.debian else ("/etc/openssh", "sshd")
    assert f"{folder}/sshd_config" in first.changes
    # pvecm itself reloads sshd, by that name.
    reloaded = {words[2] for words in first.units if words[1] == "reload-or-restart"}
    assert reloaded == {unit, "sshd"}
    # Debian's own configuration passes LC_* on.
    accepts = "AcceptEnv LC_PVE_TICKET" in first.box.read(f"{folder}/sshd_config")
    assert accepts != first.debian


def test_the_hostname_resolves_to_the_node_address_and_not_to_loopback(first: FirstNode) -> None:
    """Debian adds 127.0.1.1. From p9 on, ALT's installer adds an entry for the node with another domain."""
    was, now = first.before["/etc/hosts"], first.box.read("/etc/hosts")
    assert ("127.0.1.1\tpve1" in was) == first.debian
    assert ("pve1.localdomain" in was) == (first.target in ("alt-p9", "alt-p10"))
    assert "127.0.1.1" not in now
    found = first.box.run("getent ahosts pve1").check().stdout
    assert {line.split()[0] for line in found.splitlines()} == {"10.0.0.251"}
    assert first.box.run("getent hosts pve1").stdout.split()[1] == "pve1.example.org"


def test_nsswitch_is_left_as_it_is(first: FirstNode) -> None:
    """On p11 it lists myhostname after files, so myhostname is not reached once the name is in /etc/hosts."""
    assert ("myhostname" in first.before["/etc/nsswitch.conf"]) == (first.target == "alt-p11")
    assert first.box.read("/etc/nsswitch.conf") == first.before["/etc/nsswitch.conf"]


def test_the_bridge_is_in_the_files_that_the_release_reads(first: FirstNode) -> None:
    ours = {path for path in first.changes if re.match("/etc/net/ifaces/vmbr0/|/etc/network/interfaces$", path)}
    if first.target not in ETCNET:
        assert ours <= {"/etc/network/interfaces"}
        assert not first.box.exists("/etc/net")
        return
    folder = "/etc/net/ifaces/vmbr0"
    names = {path.removeprefix(f"{folder}/") for path in ours}
    files = {"options", "ipv4address", "ipv4route", "resolv.conf"}
    options = first.box.read(f"{folder}/options")
    assert "HOST='eth0'\n" in options and "TYPE=bri\n" in options
    if first.target == "alt-p10":  # there is no brctl
        assert first.box.run("command -v brctl").status != 0
        assert names == files and "BRIDGE_OPTIONS='stp_state 0 forward_delay 0'\n" in options
    else:
        assert names == files | {"brctl"} and "BRIDGE_OPTIONS" not in options
        assert first.box.read(f"{folder}/brctl") == "stp AUTO off\nsetfd AUTO 0\n"
    assert first.box.run("cat /sys/class/net/vmbr0/bridge/forward_delay").stdout == "0\n"


COEFFICIENT = "token_coefficient = 200"


def list_token_coefficients(box: Sandbox) -> list[str]:
    """Returns every token_coefficient value in corosync.conf."""
    return re.findall(r"^\s*token_coefficient: (.*)$", box.read("/etc/pve/corosync.conf"), re.MULTILINE)


def test_token_coefficient_is_given_where_pvecm_takes_it() -> None:
    with Nodes(describe_nodes("pve-9", 2, cluster=COEFFICIENT), ["pve1"], system="pve-9") as nodes:
        done = nodes.apply("pve1").expect(0)
        assert "token_coefficient: pve-cluster is 9.1.0 or later; found: 9.1.1" in done.stdout
        creates = [words for words in nodes["pve1"].calls("pvecm") if words[1] == "create"]
        assert [words[-2:] for words in creates] == [["--token-coefficient", "200"]]


def write_corosync_conf(box: Sandbox, text: str) -> None:
    """Replaces the cluster's corosync.conf and the copy that pmxcfs maintains for corosync."""
    box.put("/etc/pve/corosync.conf", text)
    # corosync may be reloading the copy at this moment, so it is replaced atomically.
    box.put("/etc/corosync/replacement", text)
    box.run("mv /etc/corosync/replacement /etc/corosync/corosync.conf").check()


@pytest.mark.weekly
def test_a_token_coefficient_that_was_changed_later_is_reported() -> None:
    """verify compares it with the description. apply lists it as a manual task, because the cluster is running."""
    with Nodes(describe_nodes("pve-9", 2, cluster=COEFFICIENT), ["pve1"], system="pve-9") as nodes:
        box = nodes["pve1"]
        nodes.apply("pve1").expect(0)
        nodes.verify("pve1").expect(0)
        stated = box.read("/etc/pve/corosync.conf")
        raised = re.sub(r"config_version: (\d+)", lambda found: f"config_version: {int(found[1]) + 1}", stated)
        for text, missing in (
            (raised.replace("token_coefficient: 200", "token_coefficient: 650"), False),
            (re.sub(r".*token_coefficient.*\n", "", raised), True),
        ):
            write_corosync_conf(box, text)
            assert list_token_coefficients(box) == ([] if missing else ["650"])
            wanted = "corosync.conf does not have token_coefficient 200"
            assert nodes.verify("pve1").expect(1).failures == [wanted]
            assert nodes.apply("pve1").expect(0).tap.find(wanted).directive == "TODO"
            assert box.read("/etc/pve/corosync.conf") == text
        write_corosync_conf(box, re.sub(r"config_version: \d+", "config_version: 9", stated))
        nodes.verify("pve1").expect(0)


def test_token_coefficient_is_refused_by_an_older_release_of_the_same_target() -> None:
    with Nodes(describe_nodes("alt-p11", 2, cluster=COEFFICIENT), ["pve1"]) as nodes:
        box = nodes["pve1"]
        before = support.take_snapshot(box, skip=[support.LOG])
        refused = nodes.apply("pve1").expect(78)
        assert "pve-cluster 8.1.2 is too old for token_coefficient: 9.1.0 or later is required" in str(refused.failures)
        assert support.diff_snapshots(before, support.take_snapshot(box, skip=[support.LOG])) == []
