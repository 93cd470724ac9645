"""admit lets root in by password for a while, and closes by itself whatever happens."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from . import support
from .join_support import wait
from .nodes import Nodes, description, login, trash
from .support import Run

pytestmark = pytest.mark.sandbox

CLOSED = ("prohibit-password", "yes")
OPEN = ("yes", "yes")
ADMISSION = "/run/pvegen/sshd_config"
SSHD = "/etc/openssh/sshd_config"
POLICY = '[ssh]\nroot_login = "{}"'


def prepared(target: str, policy: str = "prohibit-password") -> Nodes:
    """pve1 alone, of a description of two."""
    return Nodes(description(target, 2, tables=POLICY.format(policy)), ["pve1"])


@pytest.fixture(scope="module")
def member() -> Iterator[Nodes]:
    """pve1 with its cluster, root let in by key only; every test leaves it closed."""
    with prepared("alt-p11") as nodes:
        nodes.apply("pve1").expect(0)
        yield nodes


@pytest.fixture
def box(member: Nodes) -> Iterator[Sandbox]:
    """The member before and after a test: closed, nothing armed, sshd's own file as it was."""
    node = member["pve1"]
    before = node.read(SSHD)
    assert login(node) == CLOSED
    yield node
    call(node, "close").expect(0)
    assert login(node) == CLOSED
    assert node.read(SSHD) == before
    assert not node.exists(ADMISSION) and node.run("systemctl is-active pvegen-close.timer").status != 0
    assert trash(node) == []


def call(node: Sandbox, *words: str, path: str = "/root/pve1.sh") -> Run:
    return support.run(node, *words, path=path, tap=False, timeout=20)


OVER = "/run/time-is-over"


def hold(node: Sandbox) -> None:
    """From now on the timer's minutes are over when the test says so, by `over`."""
    node.remove(OVER)
    waits = f'[ "$1" != 900 ] || {{ until [ -e {OVER} ]; do /usr/bin/sleep 0.05; done; exit; }}'
    node.put("/usr/sbin/sleep", f'#!/bin/sh\n{waits}\nexec /usr/bin/sleep "$@"\n', 0o755)


def over(node: Sandbox) -> None:
    """The timer's minutes are over: by itself it closes."""
    node.put(OVER, "")
    wait(node, f"[ ! -e {ADMISSION} ]")
    assert login(node) == CLOSED


def in_force(node: Sandbox) -> bool:
    """Whether a login of root by password really succeeds; the node asks itself."""
    words = ["ssh", "-o", "PubkeyAuthentication=no", "-o", "StrictHostKeyChecking=no", "root@127.0.0.1", "true"]
    return node.run(words, answers={"assword": "secret"}, timeout=30).status == 0


def test_it_opens_and_close_closes(box: Sandbox) -> None:
    assert not in_force(box)
    said = call(box, "admit").expect(0).stdout
    assert "Root may log in by password for 15 minutes" in said and "sh /root/pve1.sh close" in said
    assert login(box) == OPEN
    assert in_force(box)
    call(box, "close").expect(0)
    assert login(box) == CLOSED
    assert not in_force(box)


def test_it_is_armed_before_it_is_open(box: Sandbox) -> None:
    """Where systemd takes no timer, nothing is opened."""
    box.put("/usr/sbin/systemd-run", "#!/bin/sh\nexit 1\n", 0o755)
    said = call(box, "admit")
    box.remove("/usr/sbin/systemd-run")
    assert said.status == 1 and "nothing was changed" in said.stdout and login(box) == CLOSED


def test_it_closes_by_itself_when_the_time_is_over(box: Sandbox) -> None:
    hold(box)
    call(box, "admit").expect(0)
    assert login(box) == OPEN
    over(box)
    box.remove("/usr/sbin/sleep")


def test_the_next_boot_closes_it(box: Sandbox) -> None:
    call(box, "admit").expect(0)
    box.power_off()
    box.boot()
    assert login(box) == CLOSED


def test_killed_at_any_command_it_is_closed_in_the_end(box: Sandbox) -> None:
    """Wherever admit is killed: when the time is over it is closed; sshd's own file, which a boot takes, is never another."""
    hold(box)
    before, opened = box.read(SSHD), 0
    for n in range(3, 90, 15):
        inject = f"inject=clone,vfork:signal=KILL:when={n}"
        done = box.run(["strace", "-qq", "-o", "/dev/null", "-e", inject, "dash", "/root/pve1.sh", "admit"])
        assert box.read(SSHD) == before
        opened += login(box) == OPEN
        if login(box) == OPEN or done.status == 0:
            over(box)
            box.remove(OVER)
        if done.status == 0:
            break
    else:
        pytest.fail("admit never came to its end")
    assert opened
    box.remove("/usr/sbin/sleep")


def test_it_closes_where_sshd_would_not_start_again(box: Sandbox) -> None:
    """Somebody has broken sshd's file meanwhile: the one that runs goes on, without what admit has opened."""
    whole = box.read(SSHD)
    call(box, "admit").expect(0)
    box.put(SSHD, whole + "NoSuchKeyword yes\n")
    box.run("sh /run/pvegen/close").check()
    wait(box, "ssh-keyscan 127.0.0.1 2>/dev/null | grep -q .")
    assert not in_force(box)
    box.put(SSHD, whole)


def test_a_second_admit_only_opens_for_longer(box: Sandbox) -> None:
    """The first one's timer does not close the second."""
    hold(box)
    call(box, "admit").expect(0)
    box.remove("/usr/sbin/sleep")
    call(box, "admit").expect(0)
    box.put(OVER, "")
    box.run("/usr/bin/sleep 1")
    assert login(box) == OPEN


def test_close_while_closed_does_nothing(box: Sandbox) -> None:
    before = box.read(SSHD)
    box.forget_calls()
    call(box, "close").expect(0)
    assert box.read(SSHD) == before
    assert [words for words in support.unit_calls(box) if "sshd" in words] == []


def test_passwords_that_sshd_does_not_take_are_taken_for_that_time(box: Sandbox) -> None:
    whole = box.read(SSHD)
    box.put(SSHD, whole + "PasswordAuthentication no\n")
    box.run("systemctl reload sshd").check()
    assert login(box) == ("prohibit-password", "no")
    call(box, "admit").expect(0)
    assert login(box) == OPEN and in_force(box)
    call(box, "close").expect(0)
    assert login(box) == ("prohibit-password", "no") and not in_force(box)
    box.put(SSHD, whole)
    box.run("systemctl reload sshd").check()


def test_apply_leaves_it_open(box: Sandbox) -> None:
    call(box, "admit").expect(0)
    support.verify(box).expect(0)
    assert support.apply(box).expect(0).changes == 0
    assert login(box) == OPEN
    call(box, "close").expect(0)
    support.verify(box).expect(0)


def test_closing_waits_for_a_run_that_may_be_writing_sshds_file(box: Sandbox) -> None:
    call(box, "admit").expect(0)
    box.run("rm -f /run/held /run/go").check()
    holds = "echo >/run/held; until [ -e /run/go ]; do /usr/bin/sleep 0.05; done"
    box.run(f"flock /run/pvegen/lock sh -c '{holds}' >/dev/null 2>&1 &").check()
    wait(box, "[ -e /run/held ]")
    assert support.apply(box).status == 78
    box.run("{ /usr/bin/sleep 1.5; echo >/run/go; } >/dev/null 2>&1 &").check()
    call(box, "close").expect(0)
    assert box.run("flock -n /run/pvegen/lock true").status == 0
    assert login(box) == CLOSED


def test_a_broken_sshd_config_is_refused(box: Sandbox) -> None:
    whole = box.read(SSHD)
    box.put(SSHD, whole + "NoSuchKeyword yes\n")
    refused = call(box, "admit")
    assert refused.status == 78 and ": fix that first. Nothing was changed" in refused.stderr
    assert box.read(SSHD) == whole + "NoSuchKeyword yes\n"
    assert not box.exists(ADMISSION)
    box.put(SSHD, whole)


def test_somebody_elses_host_is_refused(box: Sandbox) -> None:
    box.run("hostname pve9").check()
    refused = call(box, "admit")
    box.run("hostname pve1").check()
    assert refused.status == 78 and "this script is for pve1" in refused.stdout


def test_before_there_is_a_cluster_nobody_is_admitted() -> None:
    with prepared("alt-p8") as nodes:
        refused = nodes.call("pve1", "admit")
        assert refused.status == 78 and "not in cluster mypve yet" in refused.stderr
        # Nor where nobody can be told why.
        assert nodes["pve1"].run("sh /root/pve1.sh admit 2>/dev/full").status == 78
        assert login(nodes["pve1"])[0] != "yes"


@pytest.mark.trap("S8")
@pytest.mark.parametrize(("target", "policy", "before", "after"), [
    ("alt-p11", "keep", "PermitRootLogin yes", "yes"),
    ("alt-p11", "prohibit-password", "PermitRootLogin yes", "prohibit-password"),
])  # fmt: skip
def test_the_policy_is_put_back_after_pvecm(target: str, policy: str, before: str, after: str) -> None:
    """pvecm sets it to yes at create; again by hand, as a later join does; and admit opens and goes back to it."""
    with prepared(target, policy) as nodes:
        box = nodes["pve1"]
        text = "".join(line for line in box.read(SSHD).splitlines(True) if "permitrootlogin" not in line.lower())
        box.put(SSHD, f"{text}{before}\n", 0o600)
        box.run("systemctl restart sshd").check()
        nodes.apply("pve1").expect(0)
        assert login(box)[0] == after
        assert box.tree(SSHD)[SSHD].mode == 0o600
        call(box, "admit").expect(0)
        assert login(box) == OPEN
        call(box, "close").expect(0)
        assert login(box)[0] == after
        box.run(f"sed -i 's/^#*PermitRootLogin.*/PermitRootLogin yes/' {SSHD}").check()
        nodes.apply("pve1").expect(0)
        assert login(box)[0] == after
        nodes.verify("pve1").expect(0)


def test_a_root_that_may_not_log_in_at_all_cannot_be_kept() -> None:
    """PVE's nodes need root by key: refused, and nothing is changed."""
    with prepared("alt-p11", "keep") as nodes:
        box = nodes["pve1"]
        box.put(SSHD, "PermitRootLogin no\n" + box.read(SSHD), 0o600)
        refused = nodes.apply("pve1").expect(78)
        assert "permitrootlogin no" in refused.stdout
        assert not box.exists("/etc/corosync/authkey")


def test_only_root_is_let_in(box: Sandbox) -> None:
    """Other accounts keep what the file says of passwords."""
    whole = box.read(SSHD)
    box.put(SSHD, "PasswordAuthentication no\n" + whole)
    call(box, "admit").expect(0)
    said = box.run(f"sshd -T -f {ADMISSION} -C user=nobody,host=localhost,addr=127.0.0.1").check().stdout
    assert "passwordauthentication no" in said
    call(box, "close").expect(0)
    box.put(SSHD, whole)


@pytest.mark.parametrize(("more", "told"), [
    ("Match User root\n PasswordAuthentication no\n", "passwordauthentication no"),
    ("Match Address 10.0.0.0/24\n PermitRootLogin prohibit-password\n", "permitrootlogin "),
    ("AllowUsers admin@10.0.*\n", "allowusers admin@10.0.*"),
    ("Port 2222\n", "listenaddress "),
    ("DenyUsers root\n", "denyusers root"),
])  # fmt: skip
def test_what_keeps_the_joining_nodes_out_is_named(box: Sandbox, more: str, told: str) -> None:
    """Sshd is asked for the address of each: some of this lets root in from the node itself."""
    whole = box.read(SSHD)
    box.put(SSHD, more + whole if not more.startswith("Match") else whole + more)
    refused = call(box, "admit").expect(1)
    box.put(SSHD, whole)
    assert f"Blocked by: {told}" in refused.stdout, refused


def test_sshd_is_asked_for_a_whole_connection(box: Sandbox) -> None:
    """Where there is a Match on the port it says nothing otherwise, from 7.9 on."""
    whole = box.read(SSHD)
    box.put(SSHD, f"AllowUsers root@10.0.0.252/32\n{whole}Match LocalPort 2222\n X11Forwarding no\n")
    call(box, "admit").expect(0)
    support.apply(box).expect(0)
    call(box, "close").expect(0)
    box.put(SSHD, whole)


def test_what_stays_open_when_it_closes_is_said(box: Sandbox) -> None:
    """the Proxmox installer sets PermitRootLogin yes."""
    whole = box.read(SSHD)
    box.put(SSHD, f"PermitRootLogin yes\n{whole}")
    said = call(box, "admit").expect(0).stdout
    assert "stays allowed afterwards" in said and 'set ssh.root_login = "prohibit-password"' in said
    box.put(SSHD, whole)
    assert "stays allowed afterwards" not in call(box, "admit").expect(0).stdout
