"""Clusters from the first apply to the last reboot, by the scripts alone."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest

from . import support
from .join_support import adds, wait
from .nodes import ANSWERS, Nodes, description, known_to_pve, members

pytestmark = pytest.mark.sandbox

THREE = ["", "", 'joins = "pve2"']


@pytest.fixture(scope="module")
def formed() -> Iterator[Nodes]:
    """Three nodes in a cluster by password, the third through the second; what admit opened is closed."""
    with Nodes(description("alt-p11", THREE)) as nodes:
        nodes.apply("pve1").expect(0)
        nodes.prepare("pve2")
        nodes.join("pve2")
        nodes.prepare("pve3")
        nodes.join("pve3", "pve2")
        for member in ("pve1", "pve2"):
            nodes.call(member, "close").expect(0)
        nodes.agree()
        yield nodes


def test_verify_is_content_everywhere(formed: Nodes) -> None:
    for name in formed.node:
        formed.verify(name).expect(0)


@pytest.mark.ci
@pytest.mark.trap("K11")
def test_the_join_through_another_member_asked_that_member(formed: Nodes) -> None:
    assert [words[2] for words in adds(formed["pve3"])] == ["10.0.0.252"]


@pytest.mark.ci
@pytest.mark.trap("K1", "K2")
def test_a_second_apply_changes_and_restarts_nothing(formed: Nodes) -> None:
    # Other nodes have joined since, and each apply keeps a copy of /etc/pve.
    skip = [support.LOG]
    for name, box in formed.node.items():
        before = support.picture(box, skip=skip)
        box.forget_calls()
        again = formed.apply(name).expect(0)
        assert again.changes == 0
        assert support.unit_calls(box) == []
        assert box.calls("pvecm") == []
        assert support.untouched(before, support.picture(box, skip=skip)) == []


@pytest.mark.ci
@pytest.mark.trap("K6")
def test_nothing_of_the_cluster_is_restarted_but_by_pvecm_itself(formed: Nodes) -> None:
    """On a live cluster it can cost quorum and, with HA, fencing. The log has all commands since the first run."""
    for name, box in formed.node.items():
        commands = re.findall(r"^ *# \+ (.*)$", box.read(f"{support.LOG}/mypve.log"), re.M)
        assert any(command.startswith("systemctl ") for command in commands), name
        assert [c for c in commands if re.search(r"systemctl .*(restart|reload|stop).*(corosync|pve-cluster)", c)] == []


@pytest.mark.trap("S8")
def test_root_that_is_stopped_by_another_line_of_sshd_s_is_told(formed: Nodes) -> None:
    """PermitRootLogin is not all: verify goes to every node as root."""
    box = formed["pve2"]
    path = f"{box.system.settings['ssh-dir']}/sshd_config"
    before = box.read(path)
    box.put(path, f"{before}\nDenyUsers root\n", 0o600)
    box.run("systemctl reload-or-restart sshd").check()
    assert formed.verify("pve1").expect(1).failures == [
        "root cannot log in to pve2 by key, or that login drops LC_PVE_TICKET or prints extra text"
    ]
    box.put(path, before, 0o600)
    box.run("systemctl reload-or-restart sshd").check()
    formed.verify("pve1").expect(0)


def test_a_login_that_prints_something_is_told_with_what_silences_it(formed: Nodes) -> None:
    box = formed["pve2"]
    before = box.read("/root/.bashrc") if box.exists("/root/.bashrc") else ""
    welcome = f"{before}\nprintf 'Welcome '\n"
    box.put("/root/.bashrc", welcome)
    try:
        run = formed.verify("pve1").expect(1)
        assert run.failures == [
            "root cannot log in to pve2 by key, or that login drops LC_PVE_TICKET or prints extra text"
        ]
        first = re.search(
            r"first line of root's [.]bashrc there: (.*)", " ".join(run.tap.failures()[0].yaml["help"].split())
        )
        assert first is not None, str(run)
        box.put("/root/.bashrc", f"{first[1]}\n{welcome}")
        formed.verify("pve1").expect(0)
    finally:
        box.put("/root/.bashrc", before)


def test_the_ticket_arrives_over_ssh_from_every_node_at_every_other(formed: Nodes) -> None:
    for name, box in formed.node.items():
        for number, other in enumerate(formed.node, 1):
            if other == name:
                continue
            words = ["ssh", "-o", "BatchMode=yes", *known_to_pve(box, other), f"root@10.0.0.{250 + number}"]
            done = box.run([*words, "echo $LC_PVE_TICKET"], env={"LC_PVE_TICKET": "PVE:root@pam:5F00::x=="}).check()
            assert done.stdout == "PVE:root@pam:5F00::x==\n", (name, other)


@pytest.mark.trap("S2", "S3", "S4")
def test_a_ticket_that_a_match_of_sshd_s_keeps_out_is_told(formed: Nodes) -> None:
    """Its list of variables stands in place of all others for whom it is for."""
    box = formed["pve2"]
    path = f"{box.system.settings['ssh-dir']}/sshd_config"
    before = box.read(path)
    box.put(path, f"{before}\nMatch Address 10.0.0.0/24\n    AcceptEnv LANG\n", 0o600)
    box.run("systemctl reload-or-restart sshd").check()
    failed = formed.verify("pve1").expect(1)
    assert failed.failures == [
        "root cannot log in to pve2 by key, or that login drops LC_PVE_TICKET or prints extra text"
    ]
    assert "also in Match blocks" in failed.tap.failures()[0].yaml["help"]
    box.put(path, before, 0o600)
    box.run("systemctl reload-or-restart sshd").check()


def test_hosts_that_only_pve_names_to_ssh_are_reached_as_pve_does_it(formed: Nodes) -> None:
    """From pve-cluster 8.0.6 on no join tells ssh itself the others' host keys, and verify holds all the same."""
    box, address = formed["pve2"], "10.0.0.253"
    plain = box.run(f"ssh -o BatchMode=yes root@{address} true")
    assert plain.status == 255 and "Host key verification failed" in plain.stderr
    known = "/etc/pve/nodes/pve3/ssh_known_hosts"
    right = box.read(known)
    box.put(known, box.read("/etc/pve/nodes/pve1/ssh_known_hosts").replace("pve1", "pve3"))
    run = formed.verify("pve2").expect(1)
    assert run.failures == ["root cannot log in to pve3 by key, or that login drops LC_PVE_TICKET or prints extra text"]
    assert f"-o HostKeyAlias=pve3 -o UserKnownHostsFile={known}" in " ".join(
        str(run.tap.failures()[0].yaml["help"]).split()
    )
    box.put(known, right)
    formed.verify("pve2").expect(0)


def test_a_node_that_others_do_not_know_is_seen_and_led_out(formed: Nodes) -> None:
    """A first start of pveproxy on a busy machine has written none: pvecm gives it 30 s."""
    formed["pve2"].remove("/etc/pve/nodes/pve2/ssh_known_hosts")
    seen = formed.verify("pve1").expect(1)
    assert seen.failures == [
        "root cannot log in to pve2 by key, or that login drops LC_PVE_TICKET or prints extra text"
    ]
    assert "pvecm updatecerts" in seen.tap.failures()[0].yaml["help"]
    formed["pve2"].run("pvecm updatecerts").check()
    for name in formed.node:
        formed.verify(name).expect(0)


def test_an_older_pve_that_does_not_find_newer_nodes_is_told_of(formed: Nodes) -> None:
    """Before pve-cluster 8.0.6 PVE does not look where newer nodes put their host keys: its own ssh fails between them."""
    box, packages = formed["pve2"], "/var/lib/standin/packages"
    right = box.read(packages)
    box.put(packages, re.sub(r"(?m)^pve-cluster .*$", "pve-cluster 8.0.4-alt1", right))
    run = formed.verify("pve2").expect(1)
    box.put(packages, right)
    assert run.failures == [
        f"root cannot log in to {name} by key, or that login drops LC_PVE_TICKET or prints extra text"
        for name in ("pve1", "pve3")
    ]
    assert "compare their pve-cluster versions" in run.tap.failures()[0].yaml["help"]


@pytest.mark.ci
def test_a_node_that_has_not_joined_is_not_called_down() -> None:
    """Seen from the first node, the others are in no cluster until their own scripts have run."""
    with Nodes(description("alt-p11", 2), ["pve1"]) as nodes:
        nodes.apply("pve1").expect(0)
        assert "log in to pve2" not in nodes.verify("pve1").expect(0).stdout


def test_a_node_that_is_down_is_told_of_and_no_fault_of_the_others(formed: Nodes) -> None:
    formed["pve3"].power_off()
    try:
        wait_for_members(formed, "pve1", {"pve1": True, "pve2": True, "pve3": False})
        assert "log in to pve3" not in formed.verify("pve1").expect(0).stdout
        assert formed.apply("pve1").expect(0).changes == 0
    finally:
        formed["pve3"].boot()
        wait_for_members(formed, "pve1", dict.fromkeys(formed.node, True))


def test_every_node_comes_back_from_a_reboot(formed: Nodes) -> None:
    for name, box in formed.node.items():
        box.reboot()
        wait_for_members(formed, name, dict.fromkeys(formed.node, True))
        formed.verify(name).expect(0)
        assert formed.apply(name).expect(0).changes == 0


def test_all_come_back_from_a_power_cut_of_all(formed: Nodes) -> None:
    for box in formed.node.values():
        box.power_off()
    for box in formed.node.values():
        box.boot()
    for name in formed.node:
        wait_for_members(formed, name, dict.fromkeys(formed.node, True))
    for name in formed.node:
        formed.verify(name).expect(0)


def wait_for_members(nodes: Nodes, name: str, wanted: dict[str, bool]) -> None:
    """Until the node is quorate and sees just these; the cluster takes a moment to notice."""
    seen = f'[ "$(grep -c \'"online": 1\' /etc/pve/.members)" -eq {sum(wanted.values())} ]'
    wait(nodes[name], f"grep -q '\"quorate\": 1' /etc/pve/.members && {seen}")
    assert members(nodes[name]) == wanted


def test_trust_by_keys_in_three_stages() -> None:
    """Each node makes its key and prints it, the keys go into the description, all is built anew and applied."""
    trust = '[ssh]\ntrust = "keys"'
    with Nodes(description("alt-p8", 2, tables=trust)) as nodes:
        refused = nodes.apply("pve1").expect(78)
        assert "the description lacks the SSH keys of pve2" in str(refused.failures)
        printed = []
        for name in nodes.node:
            nodes.apply(name, "--only", "trust").expect(0)
            lines = nodes.call(name, "keys").expect(0).stdout
            assert lines.startswith(f"# [[node]] {name}\n")
            printed.append(lines)
        nodes.rebuild(description("alt-p8", printed, tables=trust))
        for name in nodes.node:
            nodes.apply(name).expect(0)
        nodes.agree()
        for name, box in nodes.node.items():
            nodes.verify(name).expect(0)
            assert nodes.apply(name).expect(0).changes == 0
            # No password was ever asked for, and no host key taken unseen.
            assert not [words for words in box.calls() if "StrictHostKeyChecking" in str(words)]


@pytest.mark.ci
@pytest.mark.trap("K7")
def test_ids_and_votes_are_those_of_the_description() -> None:
    own = ["nodeid = 7", "nodeid = 3\nvotes = 2"]
    with Nodes(description("alt-p11", own)) as nodes:
        nodes.form()
        conf = nodes["pve1"].read("/etc/pve/corosync.conf")
        found = {n: (i, v) for n, i, v in re.findall(r"name: (\w+)\s+nodeid: (\d+)\s+quorum_votes: (\d+)", conf)}
        assert found == {"pve1": ("7", "1"), "pve2": ("3", "2")}, conf


def test_the_member_is_opened_only_by_admit_as_the_joining_script_says() -> None:
    with Nodes(description("alt-p8", 2)) as nodes:
        nodes.apply("pve1").expect(0)
        nodes.prepare("pve2")
        done = nodes.apply("pve2", answers=ANSWERS)
        assert done.status == 1 and "root cannot log in to pve1" in done.stdout
        assert "after its own apply, run there: sh pve1.sh admit" in nodes["pve2"].read(f"{support.LOG}/mypve.log")
        assert members(nodes["pve1"]) == {"pve1": True}
        nodes.join("pve2")
        nodes.agree()
