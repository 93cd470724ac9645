"""Tests drift detection in a cluster: one node reports a shared problem, and others report for a node that cannot."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest
from helpers.messages import has_script_message
from history import build_with_release

from scripts import support
from scripts.join_support import wait
from scripts.nodes import Nodes, description
from scripts.scheduled_check_support import (
    WATCH,
    check_and_fetch_subjects,
    fetch_mails,
    inject_drift,
    run_scheduled_check,
)

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]

LINK = '[[link]]\nnetwork = "10.1.0.0/24"\n'
OWN = '[[node.interface]]\nname = "eth1"\naddress = "10.1.0.{}/24"\n'
KEYBOARD = "sed -i 's/^keyboard: .*/keyboard: {}/' /etc/pve/datacenter.cfg"
NAMES = ("pve1", "pve2", "pve3")


@pytest.fixture(scope="module")
def cluster() -> Iterator[Nodes]:
    """Yields a cluster of three nodes with two corosync links. Every node is as described."""
    text = description(
        "alt-p11",
        [OWN.format(250 + number) for number in (1, 2, 3)],
        tables=f'[datacenter]\nkeyboard = "de"\n{LINK}{WATCH}',
    )
    with Nodes(text, more_nics={"eth1": []}) as nodes:
        nodes.form()
        assert collect_reports(nodes) == {}
        yield nodes


def collect_reports(nodes: Nodes, *names: str) -> dict[str, list[str]]:
    """Runs the check on these nodes simultaneously, as the timers do, and returns {node: the subjects of its mails}."""
    with ThreadPoolExecutor() as pool:
        heard = {name: pool.submit(check_and_fetch_subjects, nodes[name]) for name in names or NAMES}
    return {name: found for name in heard if (found := heard[name].result())}


def assert_reported_once(nodes: Nodes, words: str, *names: str) -> str:
    """Asserts that exactly one node reports these words, and only once. Returns that node's name."""
    heard = collect_reports(nodes, *names)
    ((name, (subject,)),) = heard.items()
    assert subject.startswith(f"{name} (mypve): {words}")
    assert collect_reports(nodes, *names) == {}
    return name


def test_a_corosync_link_that_is_down_is_reported_by_one_node(cluster: Nodes) -> None:
    cluster.switch.cable("pve2", "eth1", plugged=False)
    for name in NAMES:
        wait(cluster[name], "corosync-cmapctl -m stats | grep 'link1.connected.* 0'")
    reporter = assert_reported_once(cluster, "link 1 to pve")
    cluster.switch.cable("pve2", "eth1", plugged=True)
    for name in NAMES:
        wait(cluster[name], "! corosync-cmapctl -m stats | grep 'link1.connected.* 0'")
    assert assert_reported_once(cluster, "as described again") == reporter


def test_a_changed_cluster_option_is_reported_by_one_node(cluster: Nodes) -> None:
    """Every change is reported. The finding is accepted on the node that reported it."""
    cluster["pve2"].run(KEYBOARD.format("fr")).check()
    reporter = assert_reported_once(cluster, "not as described: datacenter")
    support.run(cluster[reporter], "watch", "accept", "datacenter", path=f"/root/{reporter}.sh", tap=False).expect(0)
    assert collect_reports(cluster) == {}
    cluster["pve2"].run(KEYBOARD.format("it")).check()
    assert assert_reported_once(cluster, "not as described: datacenter")
    cluster["pve2"].run(KEYBOARD.format("de")).check()
    assert assert_reported_once(cluster, "as described again")


def test_an_offline_node_is_reported_by_another_that_takes_over_its_findings(cluster: Nodes) -> None:
    """Findings that the offline node had reported are not reported again."""
    cluster["pve2"].run(KEYBOARD.format("fr")).check()
    first = assert_reported_once(cluster, "not as described: datacenter")
    left = [name for name in NAMES if name != first]
    cluster[first].power_off()
    try:
        for name in left:
            wait(cluster[name], f"""tr -d ' \\n\\t' </etc/pve/.members | grep '"{first}":{{"id":.,"online":0'""")
        second = assert_reported_once(cluster, f"{first} is offline", *left)
        cluster[second].run(KEYBOARD.format("de")).check()
        assert collect_reports(cluster, *left) == {}, "not all is well yet"
    finally:
        cluster[first].boot()
    for name in NAMES:
        wait(cluster[name], """! tr -d ' \\n\\t' </etc/pve/.members | grep '"online":0'""")
    assert collect_reports(cluster) == {name: [f"{name} (mypve): as described again"] for name in (first, second)}


def test_findings_that_were_accepted_under_a_release_stay_accepted(cluster: Nodes) -> None:
    box = cluster["pve1"]
    # As before an upgrade, the node has not yet applied the current script.
    box.run(f"rm {support.STATE}/mypve/builds").check()
    box.put("/root/released.sh", build_with_release("9929fbd0", cluster.text)["pve1"])
    support.apply(box, path="/root/released.sh").expect(0)
    cluster.switch.cable("pve2", "eth1", plugged=False)
    cluster["pve3"].power_off()
    try:
        wait(box, "corosync-cmapctl -m stats | grep 'node2.link1.connected.* 0'")
        # While corosync forms the new membership, pve2 can be offline for a moment too.
        only_pve3 = '"quorate":1.*"pve2":{[^}]*"online":1.*"pve3":{[^}]*"online":0'
        wait(box, f"tr -d ' \\n\\t' </etc/pve/.members | grep '{only_pve3}'")
        with inject_drift(box, "systemctl stop crond", "systemctl start crond"):
            for step in ("create", "services", "watch"):
                support.run(box, "watch", "accept", step, path="/root/released.sh", tap=False).expect(0)
            # The release has written the files of these steps in its own way.
            for step in ("time", "root-login"):
                cluster.apply("pve1", "--only", step).expect(0)
            assert (run_scheduled_check(box).status, fetch_mails(box)) == (0, [])
            report = " ".join(cluster.call("pve1", "watch", tap=False).expect(0).stdout.split())
            for finding in ("link 1 to pve2 is down", "crond is not running", "pve3 is offline"):
                assert f"{finding}: accepted" in report, report
    finally:
        cluster.switch.cable("pve2", "eth1", plugged=True)
        cluster["pve3"].boot()
    for name in NAMES:
        wait(cluster[name], """! tr -d ' \\n\\t' </etc/pve/.members | grep '"online":0'""")
        wait(cluster[name], "! corosync-cmapctl -m stats | grep 'link1.connected.* 0'")
    assert collect_reports(cluster) == {}


def test_a_stale_cluster_lock_does_not_block_reports(cluster: Nodes) -> None:
    """The lock of a node that died is broken, and another node reports the remaining findings."""
    cluster["pve1"].run("mkdir -p /etc/pve/priv/lock/pvegen-watch").check()
    cluster["pve2"].run(KEYBOARD.format("fr")).check()
    assert_reported_once(cluster, "not as described: datacenter")
    cluster["pve2"].run(KEYBOARD.format("de")).check()
    assert_reported_once(cluster, "as described again")


def test_a_mail_that_cannot_be_sent_goes_out_from_another_node(cluster: Nodes) -> None:
    """The mail states that the node cannot send mail, and what to check."""
    cluster["pve2"].fail("mail")
    with inject_drift(cluster["pve2"], "systemctl stop crond", "systemctl start crond"):
        assert run_scheduled_check(cluster["pve2"]).status == 1
        (mail,) = [mail for name in NAMES for mail in fetch_mails(cluster[name])]
        flat = " ".join(mail.split())
        assert "Subject: pve2 (mypve): not as described: services" in flat
        assert "pve2 cannot send mail: postdrop: warning: mail_queue_enter" in flat and "mailq" in flat
        assert collect_reports(cluster) == {}
    cluster["pve2"].fail("mail", on=False)
    assert collect_reports(cluster) == {"pve2": ["pve2 (mypve): as described again"]}


@contextmanager
def isolate_nodes(nodes: Nodes, *alone: str) -> Iterator[None]:
    """Temporarily blocks corosync traffic to and from these nodes. Root can still log in."""
    rule = "ip rule {} pref 5 to 10.{}.0.{} ipproto udp dport 5405 blackhole"
    ends = [(name, other) for name in NAMES for other in NAMES if name != other and {name, other} & {*alone}]

    def cut(verb: str) -> None:
        for name, other in ends:
            for network in (0, 1):
                nodes[name].run(rule.format(verb, network, 250 + int(other[-1]))).check()

    cut("add")
    for name in alone:
        wait(nodes[name], """tr -d ' \\n\\t' </etc/pve/.members | grep '"quorate":0'""")
    for name in {*NAMES} - {*alone}:
        wait(nodes[name], """tr -d ' \\n\\t' </etc/pve/.members | grep '"online":0'""")
    yield
    cut("delete")
    for name in NAMES:
        wait(nodes[name], """! tr -d ' \\n\\t' </etc/pve/.members | grep -e '"online":0' -e '"quorate":0'""")


def test_a_node_without_quorum_is_reported_by_a_quorate_node(cluster: Nodes) -> None:
    with isolate_nodes(cluster, "pve3"):
        assert assert_reported_once(cluster, "pve3 is offline") != "pve3"
    assert_reported_once(cluster, "as described again")


def test_only_the_first_node_reports_when_no_node_has_quorum(cluster: Nodes) -> None:
    with isolate_nodes(cluster, *NAMES):
        assert assert_reported_once(cluster, "pve1 has no quorum, pve2 is offline, pve3 is offline") == "pve1"
    assert assert_reported_once(cluster, "as described again") == "pve1"


def test_a_node_whose_postfix_does_not_run_has_another_one_send_its_mail(cluster: Nodes) -> None:
    cluster["pve2"].fail("mail-stopped")
    with inject_drift(cluster["pve2"], "systemctl stop crond", "systemctl start crond"):
        assert run_scheduled_check(cluster["pve2"]).status == 1
        (mail,) = [mail for name in NAMES for mail in fetch_mails(cluster[name])]
        assert "Subject: pve2 (mypve): not as described: services" in mail and "Mail system is down" in " ".join(
            mail.split()
        )
        output = support.run(cluster["pve2"], "watch", path="/root/pve2.sh", tap=False).expect(1).stdout
        assert not has_script_message(output, "watch.mail_waits"), "it has"
    cluster["pve2"].fail("mail-stopped", on=False)
    assert collect_reports(cluster) == {"pve2": ["pve2 (mypve): as described again"]}


def test_a_node_whose_pmxcfs_hangs_sends_its_own_report(cluster: Nodes) -> None:
    with inject_drift(cluster["pve2"], "pkill -STOP -x pmxcfs", "pkill -CONT -x pmxcfs"):
        run_scheduled_check(cluster["pve2"])
        (mail,) = fetch_mails(cluster["pve2"])
        assert "Subject: pve2 (mypve): not as described: watch\n" in mail and "pmxcfs hangs" in mail
        assert "\nstatus 1\n" in cluster["pve2"].read("/var/log/pvegen/mypve.watch.receipt")
    for name in NAMES:
        wait(cluster[name], """! tr -d ' \\n\\t' </etc/pve/.members | grep -e '"online":0' -e '"quorate":0'""")
    assert collect_reports(cluster) == {"pve2": ["pve2 (mypve): as described again"]}
