"""admit allows root's password login for a limited time, and the admission always closes automatically."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from helpers.messages import has_script_message
from sandbox import Sandbox

from scripts import support
from scripts.join_support import wait
from scripts.nodes import Nodes, describe_plain_nodes, list_leftover_files, read_root_login_settings
from scripts.support import Run

pytestmark = pytest.mark.sandbox

CLOSED = ("prohibit-password", "yes")
OPEN = ("yes", "yes")
ADMISSION = "/run/pvegen/sshd_config"
SSHD = "/etc/openssh/sshd_config"
POLICY = '[ssh]\nroot_login = "{}"'


def create_first_node(target: str, policy: str = "prohibit-password") -> Nodes:
    """Returns only pve1 of a two-node description."""
    return Nodes(describe_plain_nodes(target, 2, tables=POLICY.format(policy)), ["pve1"])


@pytest.fixture(scope="module")
def member() -> Iterator[Nodes]:
    """Yields pve1 with its cluster and key-only root login. Every test leaves the admission closed."""
    with create_first_node("alt-p11") as nodes:
        nodes.apply("pve1").expect(0)
        yield nodes


@pytest.fixture
def box(member: Nodes) -> Iterator[Sandbox]:
    """Yields the member. Afterwards, asserts that the admission is closed, no timer runs and sshd_config is
    unchanged.
    """
    node = member["pve1"]
    before = node.read(SSHD)
    assert read_root_login_settings(node) == CLOSED
    yield node
    run_script(node, "close").expect(0)
    assert read_root_login_settings(node) == CLOSED
    assert node.read(SSHD) == before
    assert not node.exists(ADMISSION) and node.run("systemctl is-active pvegen-close.timer").status != 0
    assert list_leftover_files(node) == []


def run_script(node: Sandbox, *words: str, path: str = "/root/pve1.sh") -> Run:
    return support.run(node, *words, path=path, tap=False, timeout=20)


EXPIRED_FLAG = "/run/time-is-over"


def pause_timer(node: Sandbox) -> None:
    """Makes the admission timer wait until the test calls `expire_timer`."""
    node.remove(EXPIRED_FLAG)
    waits = f'[ "$1" != 900 ] || {{ until [ -e {EXPIRED_FLAG} ]; do /usr/bin/sleep 0.05; done; exit; }}'
    node.put("/usr/sbin/sleep", f'#!/bin/sh\n{waits}\nexec /usr/bin/sleep "$@"\n', 0o755)


def expire_timer(node: Sandbox) -> None:
    """Lets the timer expire, and asserts that the admission closes automatically."""
    node.put(EXPIRED_FLAG, "")
    wait(node, f"[ ! -e {ADMISSION} ]")
    assert read_root_login_settings(node) == CLOSED


def can_log_in_by_password(node: Sandbox) -> bool:
    """Returns whether root can really log in by password. The node connects to itself."""
    words = ["ssh", "-o", "PubkeyAuthentication=no", "-o", "StrictHostKeyChecking=no", "root@127.0.0.1", "true"]
    return node.run(words, answers={"assword": "secret"}, timeout=30).status == 0


def test_admit_allows_password_login_and_close_disables_it(box: Sandbox) -> None:
    assert not can_log_in_by_password(box)
    output = run_script(box, "admit").expect(0).stdout
    assert "Root may log in by password for 15 minutes" in output and "sh /root/pve1.sh close" in output
    assert read_root_login_settings(box) == OPEN
    assert can_log_in_by_password(box)
    run_script(box, "close").expect(0)
    assert read_root_login_settings(box) == CLOSED
    assert not can_log_in_by_password(box)


def test_admit_starts_the_timer_before_it_allows_password_login(box: Sandbox) -> None:
    """If systemd cannot start the timer, password login stays disabled."""
    box.put("/usr/sbin/systemd-run", "#!/bin/sh\nexit 1\n", 0o755)
    result = run_script(box, "admit")
    box.remove("/usr/sbin/systemd-run")
    assert result.status == 1 and "nothing was changed" in result.stdout and read_root_login_settings(box) == CLOSED


def test_the_admission_closes_when_the_timer_expires(box: Sandbox) -> None:
    pause_timer(box)
    run_script(box, "admit").expect(0)
    assert read_root_login_settings(box) == OPEN
    expire_timer(box)
    box.remove("/usr/sbin/sleep")


def test_a_reboot_closes_the_admission(box: Sandbox) -> None:
    run_script(box, "admit").expect(0)
    box.power_off()
    box.boot()
    assert read_root_login_settings(box) == CLOSED


def test_the_admission_closes_even_if_admit_is_killed(box: Sandbox) -> None:
    """Wherever admit is killed, the timer closes the admission. sshd_config, which applies after a boot, never
    changes.
    """
    pause_timer(box)
    before, opened = box.read(SSHD), 0
    for n in range(3, 90, 15):
        inject = f"inject=clone,vfork:signal=KILL:when={n}"
        done = box.run(["strace", "-qq", "-o", "/dev/null", "-e", inject, "dash", "/root/pve1.sh", "admit"])
        assert box.read(SSHD) == before
        opened += read_root_login_settings(box) == OPEN
        if read_root_login_settings(box) == OPEN or done.status == 0:
            expire_timer(box)
            box.remove(EXPIRED_FLAG)
        if done.status == 0:
            break
    else:
        pytest.fail("admit never came to its end")
    assert opened
    box.remove("/usr/sbin/sleep")


def test_the_admission_closes_even_if_sshd_could_not_restart(box: Sandbox) -> None:
    """sshd_config was broken during the admission. The running sshd continues, without password login."""
    original = box.read(SSHD)
    run_script(box, "admit").expect(0)
    box.put(SSHD, original + "NoSuchKeyword yes\n")
    box.run("sh /run/pvegen/close").check()
    wait(box, "ssh-keyscan 127.0.0.1 2>/dev/null | grep -q .")
    assert not can_log_in_by_password(box)
    box.put(SSHD, original)


def test_a_second_admit_extends_the_admission(box: Sandbox) -> None:
    """The timer of the first admission does not close the second one."""
    pause_timer(box)
    run_script(box, "admit").expect(0)
    box.remove("/usr/sbin/sleep")
    run_script(box, "admit").expect(0)
    box.put(EXPIRED_FLAG, "")
    box.run("/usr/bin/sleep 1")
    assert read_root_login_settings(box) == OPEN


def test_close_while_closed_does_nothing(box: Sandbox) -> None:
    before = box.read(SSHD)
    box.forget_calls()
    run_script(box, "close").expect(0)
    assert box.read(SSHD) == before
    assert [words for words in support.list_unit_changes(box) if "sshd" in words] == []


def test_admit_temporarily_enables_password_authentication(box: Sandbox) -> None:
    original = box.read(SSHD)
    box.put(SSHD, original + "PasswordAuthentication no\n")
    box.run("systemctl reload sshd").check()
    assert read_root_login_settings(box) == ("prohibit-password", "no")
    run_script(box, "admit").expect(0)
    assert read_root_login_settings(box) == OPEN and can_log_in_by_password(box)
    run_script(box, "close").expect(0)
    assert read_root_login_settings(box) == ("prohibit-password", "no") and not can_log_in_by_password(box)
    box.put(SSHD, original)
    box.run("systemctl reload sshd").check()


def test_apply_leaves_the_admission_open(box: Sandbox) -> None:
    run_script(box, "admit").expect(0)
    support.verify(box).expect(0)
    assert support.apply(box).expect(0).changes == 0
    assert read_root_login_settings(box) == OPEN
    run_script(box, "close").expect(0)
    support.verify(box).expect(0)


def test_close_waits_for_a_run_that_may_be_writing_sshd_config(box: Sandbox) -> None:
    run_script(box, "admit").expect(0)
    box.run("rm -f /run/held /run/go").check()
    holds = "echo >/run/held; until [ -e /run/go ]; do /usr/bin/sleep 0.05; done"
    box.run(f"flock /run/pvegen/lock sh -c '{holds}' >/dev/null 2>&1 &").check()
    wait(box, "[ -e /run/held ]")
    assert support.apply(box).status == 78
    box.run("{ until pgrep -f '^flock -w'; do /usr/bin/sleep 0.05; done; echo >/run/go; } >/dev/null 2>&1 &").check()
    run_script(box, "close").expect(0)
    assert box.run("flock -n /run/pvegen/lock true").status == 0
    assert read_root_login_settings(box) == CLOSED


def test_a_broken_sshd_config_is_refused(box: Sandbox) -> None:
    original = box.read(SSHD)
    box.put(SSHD, original + "NoSuchKeyword yes\n")
    refused = run_script(box, "admit")
    assert refused.status == 78 and ": fix that first. Nothing was changed" in refused.stderr
    assert box.read(SSHD) == original + "NoSuchKeyword yes\n"
    assert not box.exists(ADMISSION)
    box.put(SSHD, original)


def test_admit_is_refused_on_the_wrong_host(box: Sandbox) -> None:
    box.run("hostname pve9").check()
    refused = run_script(box, "admit")
    box.run("hostname pve1").check()
    assert refused.status == 78 and "this script is for pve1" in refused.stdout


def test_admit_is_refused_before_the_cluster_exists() -> None:
    with create_first_node("alt-p8") as nodes:
        refused = nodes.call("pve1", "admit")
        assert refused.status == 78 and "not in cluster mypve yet" in refused.stderr
        # It is also refused if the reason cannot be printed.
        assert nodes["pve1"].run("sh /root/pve1.sh admit 2>/dev/full").status == 78
        assert read_root_login_settings(nodes["pve1"])[0] != "yes"


@pytest.mark.weekly
@pytest.mark.trap("S8")
@pytest.mark.parametrize(("target", "policy", "before", "after"), [
    ("alt-p11", "keep", "PermitRootLogin yes", "yes"),
    ("alt-p11", "prohibit-password", "PermitRootLogin yes", "prohibit-password"),
])  # fmt: skip
def test_the_root_login_policy_is_restored_after_pvecm(target: str, policy: str, before: str, after: str) -> None:
    """pvecm create sets PermitRootLogin yes, and so does a later join, which a manual edit simulates.

    apply restores the policy both times, and close restores it after admit.
    """
    with create_first_node(target, policy) as nodes:
        box = nodes["pve1"]
        text = "".join(line for line in box.read(SSHD).splitlines(True) if "permitrootlogin" not in line.lower())
        box.put(SSHD, f"{text}{before}\n", 0o600)
        box.run("systemctl restart sshd").check()
        nodes.apply("pve1").expect(0)
        assert read_root_login_settings(box)[0] == after
        assert box.tree(SSHD)[SSHD].mode == 0o600
        run_script(box, "admit").expect(0)
        assert read_root_login_settings(box) == OPEN
        run_script(box, "close").expect(0)
        assert read_root_login_settings(box)[0] == after
        box.run(f"sed -i 's/^#*PermitRootLogin.*/PermitRootLogin yes/' {SSHD}").check()
        nodes.apply("pve1").expect(0)
        assert read_root_login_settings(box)[0] == after
        nodes.verify("pve1").expect(0)


def test_the_keep_policy_is_refused_if_root_login_is_disabled() -> None:
    """PVE nodes need root's key login, so the run is refused before any change."""
    with create_first_node("alt-p11", "keep") as nodes:
        box = nodes["pve1"]
        box.put(SSHD, "PermitRootLogin no\n" + box.read(SSHD), 0o600)
        refused = nodes.apply("pve1").expect(78)
        assert "permitrootlogin no" in refused.stdout
        assert not box.exists("/etc/corosync/authkey")


def test_admit_allows_password_login_for_root_only(box: Sandbox) -> None:
    """Other accounts keep the password setting of sshd_config."""
    original = box.read(SSHD)
    box.put(SSHD, "PasswordAuthentication no\n" + original)
    run_script(box, "admit").expect(0)
    output = box.run(f"sshd -T -f {ADMISSION} -C user=nobody,host=localhost,addr=127.0.0.1").check().stdout
    assert "passwordauthentication no" in output
    run_script(box, "close").expect(0)
    box.put(SSHD, original)


@pytest.mark.parametrize(("more", "blocker"), [
    ("Match User root\n PasswordAuthentication no\n", "passwordauthentication no"),
    ("Match Address 10.0.0.0/24\n PermitRootLogin prohibit-password\n", "permitrootlogin "),
    ("AllowUsers admin@10.0.*\n", "allowusers admin@10.0.*"),
    ("Port 2222\n", "listenaddress "),
    ("DenyUsers root\n", "denyusers root"),
])  # fmt: skip
def test_admit_names_the_sshd_setting_that_blocks_joining_nodes(box: Sandbox, more: str, blocker: str) -> None:
    """sshd is queried for each node's address, because some of these settings still allow a local root login."""
    original = box.read(SSHD)
    box.put(SSHD, more + original if not more.startswith("Match") else original + more)
    refused = run_script(box, "admit").expect(1)
    box.put(SSHD, original)
    assert f"Blocked by: {blocker}" in refused.stdout, refused


def test_sshd_is_queried_with_a_complete_connection_specification(box: Sandbox) -> None:
    """Otherwise sshd 7.9 and later print nothing if a Match block tests the port."""
    original = box.read(SSHD)
    box.put(SSHD, f"AllowUsers root@10.0.0.252/32\n{original}Match LocalPort 2222\n X11Forwarding no\n")
    run_script(box, "admit").expect(0)
    support.apply(box).expect(0)
    run_script(box, "close").expect(0)
    box.put(SSHD, original)


def test_admit_warns_if_password_login_stays_allowed_afterwards(box: Sandbox) -> None:
    """The Proxmox installer sets PermitRootLogin yes."""
    original = box.read(SSHD)
    box.put(SSHD, f"PermitRootLogin yes\n{original}")
    output = run_script(box, "admit").expect(0).stdout
    assert "stays allowed afterwards" in output and 'set ssh.root_login = "prohibit-password"' in output
    box.put(SSHD, original)
    assert not has_script_message(run_script(box, "admit").expect(0).stdout, "admit.anyway")
