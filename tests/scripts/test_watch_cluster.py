"""Nodes of a cluster that watch themselves: of what several see one speaks, and a node that cannot is spoken for."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest
from history import build_with_release

from . import support
from .join_support import wait
from .nodes import Nodes, description
from .watching import WATCH, broken, look, mails, told

pytestmark = pytest.mark.sandbox

LINK = '[[link]]\nnetwork = "10.1.0.0/24"\n'
OWN = '[[node.interface]]\nname = "eth1"\naddress = "10.1.0.{}/24"\n'
KEYBOARD = "sed -i 's/^keyboard: .*/keyboard: {}/' /etc/pve/datacenter.cfg"
NAMES = ("pve1", "pve2", "pve3")


@pytest.fixture(scope="module")
def formed() -> Iterator[Nodes]:
    """Three nodes with two links, each as described."""
    text = description(
        "alt-p11",
        [OWN.format(250 + number) for number in (1, 2, 3)],
        tables=f'[datacenter]\nkeyboard = "de"\n{LINK}{WATCH}',
    )
    with Nodes(text, more_nics={"eth1": []}) as nodes:
        nodes.form()
        assert everybody_hears(nodes) == {}
        yield nodes


def everybody_hears(nodes: Nodes, *names: str) -> dict[str, list[str]]:
    """{node: the subjects of its mails} after looks of these nodes, all at the same moment, as timers have it."""
    with ThreadPoolExecutor() as pool:
        heard = {name: pool.submit(told, nodes[name]) for name in names or NAMES}
    return {name: found for name in heard if (found := heard[name].result())}


def one_hears(nodes: Nodes, words: str, *names: str) -> str:
    """The one node that tells it, in these words; nobody tells it again."""
    heard = everybody_hears(nodes, *names)
    ((name, (subject,)),) = heard.items()
    assert subject.startswith(f"{name} (mypve): {words}")
    assert everybody_hears(nodes, *names) == {}
    return name


def test_a_link_that_is_down_is_told_by_one(formed: Nodes) -> None:
    formed.switch.cable("pve2", "eth1", plugged=False)
    for name in NAMES:
        wait(formed[name], "corosync-cmapctl -m stats | grep 'link1.connected.* 0'")
    teller = one_hears(formed, "link 1 to pve")
    formed.switch.cable("pve2", "eth1", plugged=True)
    for name in NAMES:
        wait(formed[name], "! corosync-cmapctl -m stats | grep 'link1.connected.* 0'")
    assert one_hears(formed, "as described again") == teller


def test_an_option_of_the_cluster_is_told_by_one(formed: Nodes) -> None:
    """As often as it changes; whoever is to accept it does so on the node that tells it."""
    formed["pve2"].run(KEYBOARD.format("fr")).check()
    teller = one_hears(formed, "not as described: datacenter")
    support.run(formed[teller], "watch", "accept", "datacenter", path=f"/root/{teller}.sh", tap=False).expect(0)
    assert everybody_hears(formed) == {}
    formed["pve2"].run(KEYBOARD.format("it")).check()
    assert one_hears(formed, "not as described: datacenter")
    formed["pve2"].run(KEYBOARD.format("de")).check()
    assert one_hears(formed, "as described again")


def test_a_node_that_is_off_is_told_by_another_which_goes_on_for_it(formed: Nodes) -> None:
    """What that one had told is not told again."""
    formed["pve2"].run(KEYBOARD.format("fr")).check()
    first = one_hears(formed, "not as described: datacenter")
    left = [name for name in NAMES if name != first]
    formed[first].power_off()
    try:
        for name in left:
            wait(formed[name], f"""tr -d ' \\n\\t' </etc/pve/.members | grep '"{first}":{{"id":.,"online":0'""")
        second = one_hears(formed, f"{first} is offline", *left)
        formed[second].run(KEYBOARD.format("de")).check()
        assert everybody_hears(formed, *left) == {}, "not all is well yet"
    finally:
        formed[first].boot()
    for name in NAMES:
        wait(formed[name], """! tr -d ' \\n\\t' </etc/pve/.members | grep '"online":0'""")
    assert everybody_hears(formed) == {name: [f"{name} (mypve): as described again"] for name in (first, second)}


def test_findings_that_were_accepted_under_a_release_stay_accepted(formed: Nodes) -> None:
    box = formed["pve1"]
    box.put("/root/released.sh", build_with_release("9929fbd0", formed.text)["pve1"])
    support.apply(box, path="/root/released.sh").expect(0)
    formed.switch.cable("pve2", "eth1", plugged=False)
    formed["pve3"].power_off()
    try:
        wait(box, "corosync-cmapctl -m stats | grep 'node2.link1.connected.* 0'")
        wait(box, """tr -d ' \\n\\t' </etc/pve/.members | grep '"online":0'""")
        with broken(box, "systemctl stop crond", "systemctl start crond"):
            for step in ("create", "services", "watch"):
                support.run(box, "watch", "accept", step, path="/root/released.sh", tap=False).expect(0)
            formed.apply("pve1", "--only", "time", "--take-back").expect(0)
            assert (look(box).status, mails(box)) == (0, [])
            report = " ".join(formed.call("pve1", "watch", tap=False).expect(0).stdout.split())
            for finding in ("link 1 to pve2 is down", "crond is not running", "pve3 is offline"):
                assert f"{finding}: accepted" in report
    finally:
        formed.switch.cable("pve2", "eth1", plugged=True)
        formed["pve3"].boot()
    for name in NAMES:
        wait(formed[name], """! tr -d ' \\n\\t' </etc/pve/.members | grep '"online":0'""")
        wait(formed[name], "! corosync-cmapctl -m stats | grep 'link1.connected.* 0'")
    assert everybody_hears(formed) == {}


def test_who_dies_while_it_shares_out_keeps_nobody_waiting(formed: Nodes) -> None:
    """Its lock is taken from it, and another one tells what it has not."""
    formed["pve1"].run("mkdir -p /etc/pve/priv/lock/pvegen-watch").check()
    formed["pve2"].run(KEYBOARD.format("fr")).check()
    one_hears(formed, "not as described: datacenter")
    formed["pve2"].run(KEYBOARD.format("de")).check()
    one_hears(formed, "as described again")


def test_a_mail_that_cannot_be_sent_goes_out_from_another_node(formed: Nodes) -> None:
    """It says so itself, and what to look at."""
    formed["pve2"].fail("mail")
    with broken(formed["pve2"], "systemctl stop crond", "systemctl start crond"):
        assert look(formed["pve2"]).status == 1
        (mail,) = [mail for name in NAMES for mail in mails(formed[name])]
        flat = " ".join(mail.split())
        assert "Subject: pve2 (mypve): not as described: services" in flat
        assert "pve2 cannot send mail: postdrop: warning: mail_queue_enter" in flat and "mailq" in flat
        assert everybody_hears(formed) == {}
    formed["pve2"].fail("mail", on=False)
    assert everybody_hears(formed) == {"pve2": ["pve2 (mypve): as described again"]}


@contextmanager
def apart(nodes: Nodes, *alone: str) -> Iterator[None]:
    """For a while corosync does not reach these nodes, nor from there any other. Root still gets in."""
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


def test_a_node_without_quorum_is_told_by_those_that_have_it(formed: Nodes) -> None:
    with apart(formed, "pve3"):
        assert one_hears(formed, "pve3 is offline") != "pve3"
    one_hears(formed, "as described again")


def test_nodes_of_which_none_has_quorum_leave_it_to_the_first(formed: Nodes) -> None:
    with apart(formed, *NAMES):
        assert one_hears(formed, "pve1 has no quorum, pve2 is offline, pve3 is offline") == "pve1"
    assert one_hears(formed, "as described again") == "pve1"


def test_a_node_whose_postfix_does_not_run_has_another_one_send_its_mail(formed: Nodes) -> None:
    formed["pve2"].fail("mail-stopped")
    with broken(formed["pve2"], "systemctl stop crond", "systemctl start crond"):
        assert look(formed["pve2"]).status == 1
        (mail,) = [mail for name in NAMES for mail in mails(formed[name])]
        assert "Subject: pve2 (mypve): not as described: services" in mail and "Mail system is down" in " ".join(
            mail.split()
        )
        said = support.run(formed["pve2"], "watch", path="/root/pve2.sh", tap=False).expect(1).stdout
        assert "was not sent" not in said, "it has"
    formed["pve2"].fail("mail-stopped", on=False)
    assert everybody_hears(formed) == {"pve2": ["pve2 (mypve): as described again"]}


def test_a_node_whose_pmxcfs_hangs_speaks_for_itself(formed: Nodes) -> None:
    with broken(formed["pve2"], "pkill -STOP -x pmxcfs", "pkill -CONT -x pmxcfs"):
        look(formed["pve2"])
        (mail,) = mails(formed["pve2"])
        assert "Subject: pve2 (mypve): not as described: watch\n" in mail and "pmxcfs hangs" in mail
    for name in NAMES:
        wait(formed[name], """! tr -d ' \\n\\t' </etc/pve/.members | grep -e '"online":0' -e '"quorate":0'""")
    assert everybody_hears(formed) == {"pve2": ["pve2 (mypve): as described again"]}
