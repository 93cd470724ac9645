"""Joining: every reason not to join is seen before anything is lost, and the next run goes on."""

from __future__ import annotations

import re
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from sandbox.patience import LONGEST

from scripts.join_support import (
    Condition,
    adds,
    in_round_seconds,
    joined,
    listed,
    quorate_alone,
    ready,
    trusted,
    under,
    unlisted,
    wait,
)

from . import support
from .nodes import ANSWERS, LIMITS, PASSWORD, TARGETS, Nodes, bail, description, in_quorum, members, root_key
from .support import Run

pytestmark = pytest.mark.sandbox


@pytest.fixture(scope="module")
def pair() -> Iterator[Nodes]:
    """A pair that is kept as it is by every test that uses it."""
    with ready("alt-p8") as nodes:
        yield nodes


@pytest.fixture
def still_a_pair(pair: Nodes) -> Iterator[Nodes]:
    """The pair, seen to be unjoined and sound after the test too."""
    yield pair
    wait(pair["pve1"], "grep -q '\"quorate\": 1' /etc/pve/.members")
    assert members(pair["pve1"]) == {"pve1": True}
    assert not pair["pve2"].exists("/etc/pve/corosync.conf")
    assert not pair["pve1"].exists("/etc/pve/priv/pvegen-join")


# What a member or the joiner may be like, each with what has to be said about it -------------------------------------


def member_down(nodes: Nodes) -> Iterator[None]:
    nodes["pve1"].power_off()
    yield
    nodes["pve1"].boot()


def member_without_sshd(nodes: Nodes) -> Iterator[None]:
    nodes["pve1"].run("systemctl stop sshd").check()
    yield
    nodes["pve1"].run("systemctl start sshd").check()


def member_waits_for_a_ghost(nodes: Nodes) -> Iterator[None]:
    listed(nodes["pve1"], "ghost", "10.0.0.99")
    wait(nodes["pve1"], "grep -q '\"quorate\": 0' /etc/pve/.members")
    yield
    unlisted(nodes["pve1"], "ghost")


def ghost_is_offline(nodes: Nodes) -> Iterator[None]:
    listed(nodes["pve1"], "ghost", "10.0.0.99")
    quorate_alone(nodes["pve1"])
    yield
    unlisted(nodes["pve1"], "ghost")


def listed_already(nodes: Nodes) -> Iterator[None]:
    listed(nodes["pve1"], "pve2", "10.0.0.252")
    quorate_alone(nodes["pve1"])
    yield
    unlisted(nodes["pve1"], "pve2")


def guests_are_left(nodes: Nodes) -> Iterator[None]:
    """Of a machine that had the name before, and their disks."""
    nodes["pve1"].run(
        "mkdir -p /etc/pve/nodes/pve2/qemu-server; echo memory: 512 >/etc/pve/nodes/pve2/qemu-server/100.conf"
    ).check()
    yield
    nodes["pve1"].run("rm -r /etc/pve/nodes/pve2").check()


def other_series(nodes: Nodes) -> Iterator[None]:
    version = nodes["pve1"].system.settings["pve-version"]
    nodes["pve1"].setting("pve-version", "7.4-1/abcdef12")
    yield
    nodes["pve1"].setting("pve-version", version)


def other_host_key(nodes: Nodes) -> Iterator[None]:
    """Another machine answers for the member's address."""
    known = nodes["pve2"].read("/root/.ssh/known_hosts")
    key = root_key("a machine in between")[1].split()
    nodes["pve2"].put("/root/.ssh/known_hosts", f"10.0.0.251 {key[0]} {key[1]}\n")
    yield
    nodes["pve2"].put("/root/.ssh/known_hosts", known)


def clock_off(nodes: Nodes) -> Iterator[None]:
    nodes["pve2"].put("/usr/sbin/date", "#!/bin/sh\nexec /usr/bin/date -d '+5 minutes' \"$@\"\n", 0o755)
    yield
    nodes["pve2"].remove("/usr/sbin/date")


def address_taken(nodes: Nodes) -> Iterator[None]:
    listed(nodes["pve1"], "ghost", "10.0.0.252")
    quorate_alone(nodes["pve1"])
    yield
    unlisted(nodes["pve1"], "ghost")
    nodes["pve1"].run("sed -i '/ ghost$/d' /etc/hosts").check()


def same_machine_id(nodes: Nodes) -> Iterator[None]:
    own = nodes["pve2"].read("/etc/machine-id")
    nodes["pve2"].put("/etc/machine-id", nodes["pve1"].read("/etc/machine-id"))
    yield
    nodes["pve2"].put("/etc/machine-id", own)


def same_host_key(nodes: Nodes) -> Iterator[None]:
    path = f"{nodes['pve1'].system.settings['ssh-dir']}/ssh_host_ed25519_key.pub"
    own = nodes["pve2"].read(path)
    # Without a comment, as some tools write it.
    nodes["pve2"].put(path, " ".join(nodes["pve1"].read(path).split()[:2]) + "\n")
    yield
    nodes["pve2"].put(path, own)


CONDITIONS: dict[str, tuple[Condition, str]] = {
    "member_down": (member_down, "member pve1 does not respond"),
    "member_without_sshd": (member_without_sshd, "member pve1 does not respond"),
    "member_without_quorum": (member_waits_for_a_ghost, "pve1 has no quorum"),
    "another_node_offline": (ghost_is_offline, "a node of the cluster is offline"),
    "listed_already": (listed_already, "the cluster already lists pve2, but"),
    "guests_are_left": (guests_are_left, "pve1 still has guests of an earlier pve2"),
    "other_series": (other_series, "pve1 runs Proxmox VE 7.4-1, but this node"),
    "address_taken": (address_taken, "a node of the cluster already has the address 10.0.0.252"),
    "same_machine_id": (same_machine_id, "the same machine ID or SSH host key as pve1: one is a clone of the other"),
    "same_host_key": (same_host_key, "the same machine ID or SSH host key as pve1"),
    "other_host_key": (other_host_key, "the SSH host key of pve1 differs from the one that this node knows"),
    "clock_off": (clock_off, "the clock of this node differs by 300 s from that of pve1"),
}


@pytest.mark.ci
@pytest.mark.trap("K2", "K9", "K10", "K12")
@pytest.mark.parametrize("name", CONDITIONS)
def test_refused_before_anything_is_touched(still_a_pair: Nodes, name: str) -> None:
    """Where root gets into the member already, the first pass knows: 78, and nothing is changed."""
    nodes = still_a_pair
    condition, said = CONDITIONS[name]
    with under(condition, nodes):
        before = support.picture(nodes["pve2"], skip=[support.LOG])
        nodes["pve2"].forget_calls()
        refused = nodes.apply("pve2").expect(78)
        assert [text for text in refused.failures if said in in_round_seconds(text)], str(refused)
        assert support.untouched(before, support.picture(nodes["pve2"], skip=[support.LOG])) == []
        assert support.unit_calls(nodes["pve2"]) == nodes["pve2"].calls("pvecm") == []


@pytest.mark.trap("K9", "K10", "K12")
@pytest.mark.parametrize("name", ["member_without_quorum", "clock_off"])
def test_stopped_right_before_pvecm_where_only_the_password_opens(still_a_pair: Nodes, name: str) -> None:
    """Where root is let in by password, what the member says is known only then: 1, and nothing joined."""
    nodes = still_a_pair
    condition, said = CONDITIONS[name]
    known = nodes["pve2"].read("/root/.ssh/known_hosts")
    nodes["pve1"].run("cp /root/.ssh/authorized_keys /tmp/keys; : >/root/.ssh/authorized_keys").check()
    nodes["pve2"].remove("/root/.ssh/known_hosts")
    nodes.call("pve1", "admit").expect(0)
    with under(condition, nodes):
        nodes["pve2"].forget_calls()
        stopped = nodes.apply("pve2", answers=ANSWERS)
        assert stopped.status == 1, str(stopped)
        assert said in in_round_seconds(stopped.stdout), str(stopped)
        assert nodes["pve2"].calls("pvecm") == []
    nodes.call("pve1", "close").expect(0)
    nodes["pve1"].run("cat /tmp/keys >/root/.ssh/authorized_keys").check()
    nodes["pve2"].put("/root/.ssh/known_hosts", known)


@pytest.mark.ci
def test_a_member_whose_login_prints_something_is_led_out_by_the_message(still_a_pair: Nodes) -> None:
    """rsync, by which pvecm copies, fails at such text, when the member has counted the node in already."""
    nodes, box = still_a_pair, still_a_pair["pve1"]
    box.put("/root/.bashrc", "printf 'Welcome '\n")
    nodes["pve2"].forget_calls()
    stopped = nodes.apply("pve2")
    assert stopped.status == 1 and adds(nodes["pve2"]) == [], str(stopped)
    assert not box.exists("/etc/pve/priv/pvegen-join")
    help_ = help_of(stopped, "root's login on pve1 prints text")
    assert "Welcome" in help_
    box.run(help_.split("only on terminals: ")[1].split("; then")[0]).check()
    assert nodes["pve2"].run("ssh -o BatchMode=yes root@10.0.0.251 true").check().stdout == ""
    box.remove("/root/.bashrc")


@pytest.mark.trap("K12")
def test_another_machine_of_the_name_that_is_online_is_not_to_be_taken_out(still_a_pair: Nodes) -> None:
    """The member's answer on its way here is made to say so."""
    box = still_a_pair["pve2"]
    made = listed_already(still_a_pair)
    next(made)
    online = 's/"pve2":{"id":\\([0-9]*\\),"online":0/"pve2":{"id":\\1,"online":1/'
    ssh = f"""#!/bin/sh
        case " $* " in *pveversion*) /usr/bin/ssh "$@" | sed '{online}' ;; *) exec /usr/bin/ssh "$@" ;; esac
        """
    box.put("/usr/sbin/ssh", ssh, 0o755)
    try:
        refused = still_a_pair.apply("pve2").expect(78)
        help_ = help_of(refused, "the cluster already lists pve2 as online")
        assert "remove nothing from the cluster" in help_ and "delnode" not in help_
    finally:
        box.remove("/usr/sbin/ssh")
        next(made, None)


def test_nobody_joins_a_cluster_that_has_a_qdevice(still_a_pair: Nodes) -> None:
    """PVE's manual has it taken away before nodes are added."""
    member = still_a_pair["pve1"]
    before = member.read("/etc/pve/corosync.conf")
    member.run(r"sed 's/^quorum {/&\n  device {\n    model: net\n  }/' /etc/pve/corosync.conf >/tmp/conf").check()
    try:
        member.run("cat /tmp/conf >/etc/pve/corosync.conf").check()
        refused = still_a_pair.apply("pve2").expect(78)
        assert "the cluster of pve1 has a QDevice" in refused.failures[0]
        assert adds(still_a_pair["pve2"]) == []
    finally:
        member.run("cat >/etc/pve/corosync.conf", stdin=before).check()


VALUABLES = {
    "guest": ("/etc/pve/qemu-server/100.conf", "memory: 512\n"),
    "container": ("/etc/pve/lxc/101.conf", "arch: amd64\n"),
    "storage": ("/etc/pve/storage.cfg", "dir: local\n\tpath /var/lib/vz\n\nnfs: backup\n\tserver 10.0.0.9\n"),
    "user": ("/etc/pve/user.cfg", "user:root@pam:1:0:::::\nuser:anna@pve:1:0:::::\n"),
    "rule": ("/etc/pve/firewall/cluster.fw", "[OPTIONS]\nenable: 1\n"),
    "settings": ("/etc/pve/datacenter.cfg", "keyboard: ru\nmigration: secure,network=10.1.0.0/24\n"),
    "notes": ("/etc/pve/nodes/pve2/config", "description: mine\n"),
    "certificate": ("/etc/pve/nodes/pve2/pveproxy-ssl.pem", "mine\n"),
    "ceph": ("/etc/pve/ceph.conf", "[global]\nfsid = 1\n"),
    "ceph's key": ("/etc/pve/priv/ceph.client.admin.keyring", "[client.admin]\nkey = A\n"),
    "metrics": ("/etc/pve/status.cfg", "influxdb: mine\n\tserver 10.0.0.9\n"),
    "job": ("/etc/pve/vzdump.cron", "PATH=/bin\n0 2 * * 6           root vzdump --all 1\n"),
}


@pytest.mark.ci
@pytest.mark.trap("K3")
@pytest.mark.parametrize("name", VALUABLES)
def test_what_joining_would_throw_away_is_named(still_a_pair: Nodes, name: str) -> None:
    box, (path, text) = still_a_pair["pve2"], VALUABLES[name]
    box.run(f"mkdir -p {path.rpartition('/')[0]}").check()
    box.run(f"cat >{path}", stdin=text).check()
    try:
        refused = still_a_pair.apply("pve2").expect(78)
        assert path.rpartition("/")[2] in help_of(refused, "joining would delete guests or settings")
        assert box.read(path) == text
    finally:
        box.run(f"rm {path}").check()


def test_what_every_installation_has_is_not_of_value(still_a_pair: Nodes) -> None:
    box = still_a_pair["pve2"]
    texts = {
        "storage.cfg": "dir: local\n\tpath /var/lib/vz\n\nlvmthin: local-lvm\n\tthinpool data\n\nbtrfs: local-btrfs\n\tpath /var/lib/pve/local-btrfs\n",
        "user.cfg": "user:root@pam:1:0:::a@example.org::\n",
        "vzdump.cron": '# cluster wide vzdump cron schedule\n\nPATH="/usr/sbin:/usr/bin:/sbin:/bin"\n\n',
    }
    for name, text in texts.items():
        box.run(f"cat >/etc/pve/{name}", stdin=text).check()
    seen = still_a_pair.call("pve2", "check")
    box.run("rm " + " ".join(f"/etc/pve/{name}" for name in texts)).check()
    assert seen.tap.find("joining would delete nothing important from /etc/pve").ok


@pytest.mark.ci
@pytest.mark.trap("B6")
def test_an_authkey_without_a_cluster_is_refused(still_a_pair: Nodes) -> None:
    box = still_a_pair["pve2"]
    box.put("/etc/corosync/authkey", "key")
    try:
        refused = still_a_pair.apply("pve2").expect(78)
        assert "/etc/corosync/authkey exists, but the node is in no cluster" in help_of(
            refused, "this node has leftover files from an interrupted cluster join"
        )
    finally:
        box.remove("/etc/corosync/authkey")


@pytest.mark.trap("K2")
def test_the_member_is_in_another_cluster(still_a_pair: Nodes) -> None:
    other = description(TARGETS[1], 2).replace('name = "mypve"', 'name = "other"')
    box = still_a_pair["pve2"]
    box.put("/root/other.sh", support.build(other)["pve2"])
    refused = support.run(box, "apply", path="/root/other.sh").expect(78)
    assert "pve1 is not in cluster other" in str(refused.failures)


@pytest.mark.ci
@pytest.mark.trap("K4")
def test_a_wrong_password_joins_nothing(still_a_pair: Nodes) -> None:
    nodes = still_a_pair
    nodes["pve1"].run("cp /root/.ssh/authorized_keys /tmp/keys; : >/root/.ssh/authorized_keys").check()
    nodes.call("pve1", "admit").expect(0)
    stopped = nodes.apply("pve2", answers={**ANSWERS, "assword": "guessed"})
    assert stopped.status == 1 and "root cannot log in to pve1" in stopped.stdout, str(stopped)
    stopped = nodes.apply("pve2")
    assert stopped.status == 1 and "Run this on a terminal" in stopped.stdout, str(stopped)
    # Mistyped once, it is asked for again.
    with under(clock_off, nodes):  # so that it ends before pvecm
        stopped = nodes.apply("pve2", "--tap", tty=True, stdin=f"guessed\n{PASSWORD}\n", tap=False)
    assert "please try again" in stopped.stdout and "differs by" in bail(stopped), str(stopped)
    nodes.call("pve1", "close").expect(0)
    nodes["pve1"].run("cat /tmp/keys >/root/.ssh/authorized_keys").check()


SSH = """#!/bin/sh
echo >>/root/tried
case $(wc -l </root/tried) in {refused}) echo 'ssh: connect to host 10.0.0.251 port 22: Connection refused' >&2; exit 255 ;; esac
exec /usr/bin/ssh "$@"
"""


@pytest.mark.parametrize(("refused", "tries"), [("none", 3), ("1 | 3", 5)])
def test_a_member_that_does_not_let_root_in_is_tried_no_more_often_than_it_bears(
    still_a_pair: Nodes, refused: str, tries: int
) -> None:
    """sshd from 9.8 on counts 5 seconds for each login that fails, and shuts out above 15 (PerSourcePenalties). One that was
    just told to read its configuration anew refuses for a moment: it is asked again, in each phase.
    """
    nodes, box = still_a_pair, still_a_pair["pve2"]
    nodes["pve1"].run("cp /root/.ssh/authorized_keys /tmp/keys; : >/root/.ssh/authorized_keys").check()
    box.put("/usr/sbin/ssh", SSH.format(refused=refused), 0o755)
    try:
        stopped = nodes.apply("pve2")
        tried = box.read("/root/tried").count("\n")
    finally:
        box.run("rm /usr/sbin/ssh /root/tried").check()
        nodes["pve1"].run("cat /tmp/keys >/root/.ssh/authorized_keys").check()
    assert stopped.status == 1 and "root cannot log in to pve1" in bail(stopped), str(stopped)
    assert tried == tries


def test_a_key_at_the_end_of_a_line_without_end_is_not_glued_to(still_a_pair: Nodes) -> None:
    """The password is asked for once; the key goes below those that are there, each key once."""
    nodes = still_a_pair
    keys = nodes["pve1"].read("/root/.ssh/authorized_keys")
    nodes["pve1"].run("printf 'ssh-rsa AAAA an-admin' >/root/.ssh/authorized_keys").check()
    nodes.call("pve1", "admit").expect(0)
    with under(clock_off, nodes):  # so that it ends before pvecm
        assert nodes.apply("pve2", answers=ANSWERS).status == 1
    nodes.call("pve1", "close").expect(0)
    lines = nodes["pve1"].read("/root/.ssh/authorized_keys").splitlines()
    nodes["pve1"].run("cat >/root/.ssh/authorized_keys", stdin=keys).check()
    assert lines == ["ssh-rsa AAAA an-admin", nodes["pve2"].read("/root/.ssh/id_rsa.pub").strip()]


@pytest.mark.parametrize("shell", ["bash-posix", "busybox"])
def test_in_every_shell_a_join_that_fails_lets_the_lock_go(still_a_pair: Nodes, shell: str) -> None:
    nodes = still_a_pair
    nodes["pve1"].fail("pvecm-addnode")
    nodes["pve2"].forget_calls()
    stopped = nodes.apply("pve2", shell=shell)
    nodes["pve1"].fail("pvecm-addnode", on=False)
    assert stopped.status == 1 and "pvecm add did not add this node to the cluster" in bail(stopped), str(stopped)
    assert len(adds(nodes["pve2"])) == 1
    assert not nodes["pve1"].exists("/etc/pve/priv/pvegen-join")


# Tests that end with the node joined, each with a pair of its own -----------------------------------------------------


def help_of(run: Run, part: str) -> str:
    """What a run says is to be done about the point with PART in it."""
    return next(point.yaml["help"] for point in run.tap.failures() if part in point.description)


MADE_ANEW = "#!/bin/sh\n[ -e /etc/machine-id ] || echo 0123456789abcdef0123456789abcdef >/etc/machine-id\n"


@pytest.mark.trap("K12")
def test_a_copy_of_the_member_gets_what_is_its_own_by_the_messages() -> None:
    with ready("alt-p11") as nodes:
        member, copy = nodes["pve1"], nodes["pve2"]
        folder = member.system.settings["ssh-dir"]
        copy.put("/usr/sbin/systemd-machine-id-setup", MADE_ANEW, 0o755)
        for path in (
            "/etc/machine-id",
            *(f"{folder}/ssh_host_{kind}_key{end}" for kind in ("rsa", "ed25519") for end in ("", ".pub")),
        ):
            copy.put(path, member.read(path), 0o600)
        refused = nodes.apply("pve2").expect(78)
        copy.run(help_of(refused, "one is a clone").partition("If that is this node, run: ")[2], timeout=120).check()
        nodes.apply("pve2").expect(0)
        joined(nodes)


def test_machine_ids_that_are_yet_to_be_made_are_no_copies(still_a_pair: Nodes) -> None:
    own = {name: box.read("/etc/machine-id") for name, box in still_a_pair.node.items()}
    for box in still_a_pair.node.values():
        box.put("/etc/machine-id", "uninitialized\n")
    with under(same_host_key, still_a_pair):
        refused = still_a_pair.apply("pve2").expect(78)
    for name, box in still_a_pair.node.items():
        box.put("/etc/machine-id", own[name])
    assert len(refused.failures) == 1 and "or SSH host key as pve1" in refused.failures[0]


@pytest.mark.trap("B6")
def test_a_half_done_join_is_led_to_its_end_by_the_messages() -> None:
    """The member lists the node and waits for it, and the node has got nothing: each message is followed literally."""
    with ready("alt-p8") as nodes:
        nodes["pve2"].fail("pvecm-add-copy")
        stopped = nodes.apply("pve2").expect(1)
        assert "pve1 has no quorum" in bail(stopped), str(stopped)
        nodes["pve2"].fail("pvecm-add-copy", on=False)
        assert not in_quorum(nodes["pve1"])
        refused = nodes.apply("pve2").expect(78)
        advice = "after an interrupted join: pvecm expected 1; sleep 3; pvecm delnode pve2; then run apply here again."
        assert advice in help_of(refused, "pve1 has no quorum")
        nodes["pve1"].run("pvecm expected 1; sleep 3; pvecm delnode pve2")
        nodes.apply("pve2").expect(0)
        joined(nodes)


@pytest.mark.ci
@pytest.mark.trap("K5")
def test_pvecm_that_hangs_is_ended_and_the_node_is_healthy_after_the_next_run() -> None:
    with ready("alt-p11") as nodes:
        # Long enough to get as far as the quorum.
        support.edit(
            nodes["pve2"], (f"\nlimit_join={LIMITS['join']}\n", f"\nlimit_join={5 * LONGEST}\n"), path="/root/pve2.sh"
        )
        nodes["pve2"].fail("pvecm-hang")
        first = nodes.apply("pve2")
        assert first.status in (0, 1), str(first)
        assert "pvecm: exit status 124" in first.stdout
        nodes["pve2"].fail("pvecm-hang", on=False)
        nodes.apply("pve2").expect(0)
        joined(nodes)


@pytest.mark.ci
@pytest.mark.trap("K8")
def test_a_join_from_within_etc_pve_is_no_join_from_within_etc_pve() -> None:
    with ready("alt-p11") as nodes:
        nodes.apply("pve2", cwd="/etc/pve").expect(0)
        joined(nodes)


def test_a_host_key_that_is_not_the_described_one_ends_the_join() -> None:
    """Under trust = "keys" nobody is asked, and nothing is taken unseen."""
    trust = '[ssh]\ntrust = "keys"'
    with Nodes(description("alt-p8", 2, tables=trust)) as nodes:
        printed = []
        for name in nodes.node:
            nodes.apply(name, "--only", "trust").expect(0)
            printed.append(nodes.call(name, "keys").expect(0).stdout)
        strange = '"' + " ".join(root_key("a strange host")[1].split()[:2]) + '",'
        wrong = re.sub(r'    "ssh-.*\n', "", printed[0]).replace("ssh_host_keys = [", f"ssh_host_keys = [{strange}")
        nodes.rebuild(description("alt-p8", [wrong, printed[1]], tables=trust))
        nodes.apply("pve1").expect(0)
        stopped = nodes.apply("pve2", answers=ANSWERS)
        assert (
            stopped.status == 1
            and "the SSH host key of pve1 differs from the one that this node knows" in stopped.stdout
        ), str(stopped)
        assert "correct ssh_host_keys if the description has it; otherwise remove the old key here" in stopped.stdout
        assert "assword" not in stopped.stderr and adds(nodes["pve2"]) == []
        nodes.rebuild(description("alt-p8", printed, tables=trust))
        nodes.apply("pve2").expect(0)
        joined(nodes)


@pytest.mark.ci
@pytest.mark.trap("K1", "B7")
def test_own_cluster_is_another_one() -> None:
    with Nodes(description("alt-p8", 2), ["pve2"]) as nodes:
        box = nodes["pve2"]
        box.run("printf '10.0.0.252 pve2\\n' >>/etc/hosts; rm /etc/corosync/corosync.conf").check()
        box.run("systemctl start pve-cluster && pvecm create other").check()
        wait(box, "grep -q '\"quorate\": 1' /etc/pve/.members")
        before = support.picture(box, skip=[support.LOG])
        refused = nodes.apply("pve2").expect(78)
        assert "this node belongs to cluster other (members: pve2), but the script is for pve2 in cluster mypve" in str(
            refused.failures
        )
        help_ = help_of(refused, "belongs to cluster other")
        # From pve-cluster 7.1-1 on a node that is taken out while it runs does not hear of it.
        assert "This script never removes a node" in help_ and "then reset this node: " in help_
        assert support.untouched(before, support.picture(box, skip=[support.LOG])) == []


@pytest.mark.ci
@pytest.mark.trap("B8")
def test_a_node_that_was_taken_out_of_another_cluster() -> None:
    """What it has left of it is named, and the message leads out."""
    with ready("alt-p8") as nodes:
        box = nodes["pve2"]
        box.run("printf '10.0.0.252 pve2\\n' >>/etc/hosts; systemctl start pve-cluster && pvecm create other").check()
        wait(box, "grep -q '\"quorate\": 1' /etc/pve/.members")
        box.run(
            "sed 's/name: pve2/name: old/; s/config_version: 1/config_version: 2/' /etc/pve/corosync.conf >/tmp/left"
        )
        box.run("cat /tmp/left >/etc/pve/corosync.conf").check()
        refused = nodes.apply("pve2").expect(78)
        clean(nodes, "pve2", help_of(refused, "this node belongs to cluster other"))


def clean(nodes: Nodes, name: str, help_: str) -> None:
    """Does literally what a message says to a node that was taken out; the node then joins as any new one."""
    commands = help_.partition("then reset this node: ")[2].partition("; then run apply again")[0]
    assert commands.startswith("systemctl stop pve-cluster corosync; "), help_
    nodes[name].run(commands, timeout=120).check()
    assert not nodes[name].exists("/etc/corosync/authkey")
    nodes.apply(name).expect(0)
    joined(nodes)


@pytest.mark.trap("B8")
def test_a_node_that_was_taken_out_while_it_was_down() -> None:
    """It knows nothing of it, and waits for the others in vain."""
    with ready("alt-p11", limits={"quorum": 4}) as nodes:
        nodes.apply("pve2").expect(0)
        joined(nodes)
        nodes["pve2"].run("echo memory: 512 >/etc/pve/qemu-server/100.conf").check()
        nodes["pve2"].run("printf 'nfs: shared\\n\\tserver 10.0.0.9\\n' >/etc/pve/storage.cfg").check()
        nodes["pve2"].power_off()
        quorate_alone(nodes["pve1"])
        nodes["pve1"].run("pvecm delnode pve2")
        wait(nodes["pve1"], "! grep -q pve2 /etc/pve/.members")
        nodes["pve2"].boot()
        stopped = nodes.apply("pve2").expect(1)
        help_ = help_of(stopped, "pve2 has no quorum in cluster mypve")
        assert "If pve2 was removed from its cluster (the other nodes do not list it: pvecm nodes)" in help_
        assert "pve2" not in nodes["pve1"].run("pvecm nodes").stdout
        assert nodes.verify("pve2").status == 1
        # As the manual of Proxmox VE has it for a node that was removed.
        nodes["pve1"].run("rm -r /etc/pve/nodes/pve2").check()
        clean(nodes, "pve2", help_)


@pytest.mark.trap("B6")
def test_what_a_join_that_was_broken_off_has_left_is_led_out_by_the_messages() -> None:
    """The member lists the node, and all that the node has is the key with corosync's configuration, of which a
    pmxcfs with its old database takes no notice: both halves of the message are followed.
    """
    with ready("alt-p11") as nodes:
        listed(nodes["pve1"], "pve2", "10.0.0.252")
        quorate_alone(nodes["pve1"])
        for name in ("authkey", "corosync.conf"):
            text = nodes["pve1"].run(f"base64 /etc/corosync/{name}").stdout
            nodes["pve2"].run(f"umask 077; base64 -d >/etc/corosync/{name}", stdin=text).check()
        refused = nodes.apply("pve2").expect(78)
        help_ = help_of(refused, "this node has leftover files from an interrupted cluster join")
        assert "pve2" in nodes["pve1"].run("pvecm nodes").stdout + nodes["pve1"].read("/etc/pve/corosync.conf")
        there = re.search(r"is listed, run there: (.+?)\. Then", help_)
        assert there is not None
        nodes["pve1"].run(there[1])
        nodes["pve2"].run(help_.rpartition("away here: ")[2]).check()
        nodes.apply("pve2").expect(0)
        joined(nodes)


@pytest.mark.trap("K7")
def test_two_that_join_at_the_same_moment_do_not_break_the_member() -> None:
    """Each ends joined at once, or is told to wait and ends joined in its next run."""
    with Nodes(description("alt-p11", 3)) as nodes:
        nodes.apply("pve1").expect(0)
        for name in ("pve2", "pve3"):
            nodes.prepare(name)
            trusted(nodes, name)
        ended = at_once(nodes, "pve2", "pve3")
        for name, run in ended.items():
            assert run.status in (0, 1, 78), str(run)
            if run.status:
                told = ("is joining the cluster right now", "a node of the cluster is offline", "has no quorum")
                assert any(text in run.stdout for text in told), str(run)
                nodes.apply(name).expect(0)
        joined(nodes, 3)


def at_once(nodes: Nodes, *names: str) -> dict[str, Run]:
    """Applies the scripts of several nodes, all started at the same moment."""
    ended: dict[str, Run] = {}
    threads = [threading.Thread(target=lambda n=name: ended.update({n: nodes.apply(n)})) for name in names]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return ended


@pytest.mark.trap("K7")
def test_the_lock_of_another_joiner_is_kept_and_a_stale_one_is_not() -> None:
    with ready("alt-p11") as nodes:
        member = nodes["pve1"]
        member.run("mkdir /etc/pve/priv/pvegen-join && echo pve3 >/etc/pve/priv/pvegen-join/node").check()
        stopped = nodes.apply("pve2").expect(1)
        assert "pve3 is joining the cluster right now" in bail(stopped)
        assert nodes["pve2"].calls("pvecm") == []
        assert member.read("/etc/pve/priv/pvegen-join/node") == "pve3\n"
        # Where the other run was broken off, the message says how to let it go.
        member.run(help_of(stopped, "pve3 is joining").rpartition("the lock on pve1: ")[2]).check()
        assert not member.exists("/etc/pve/priv/pvegen-join")
        # Its own, from a run that was broken off, holds nobody; and is as old as the new run from then on.
        made = "stat -c %Y /etc/pve/priv/pvegen-join"
        member.run("mkdir /etc/pve/priv/pvegen-join && echo pve2 >/etc/pve/priv/pvegen-join/node").check()
        before = int(member.run(made).check().stdout)
        with ThreadPoolExecutor() as pool:
            run = pool.submit(nodes.apply, "pve2")
            wait(member, f"[ $({made} || echo 0) -gt {before} ]", 60)
            run.result().expect(0)
        joined(nodes)
