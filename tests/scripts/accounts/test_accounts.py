"""Accounts, root's keys and password logins on a node with the real shadow tools, sudo and sshd."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from helpers.account_support import declare_account, format_table, make_key
from sandbox import Sandbox

from scripts import nodes, plan_support, support
from scripts.conftest import generate_root_key_files

pytestmark = [pytest.mark.sandbox, pytest.mark.core]

ANNA, BEN, OWN = make_key("anna"), make_key("ben"), make_key("own")
CLUSTER_KEYS = "/etc/pve/priv/authorized_keys"
SSH = format_table("[ssh]", root_keys=[ANNA], disable_password_login=True, root_login="prohibit-password")
ALL = SSH + declare_account("anna", keys=[ANNA], sudo=True, uid=1500, comment="Änna $x O'B")


def describe(box: Sandbox, tables: str) -> None:
    box.put(support.PLACE, support.build(nodes.describe_nodes("alt-p8", 2, tables=tables))["pve1"])


def run_step(box: Sandbox, action: str, step: str = "accounts", **options: object) -> support.Run:
    return support.run(box, action, "--only", step, **options)


def read_expiry(box: Sandbox, name: str) -> str:
    return box.run(["getent", "shadow", name]).check().stdout.split(":")[7]


@pytest.fixture(scope="module")
def box() -> Iterator[Sandbox]:
    """A member of ALT Linux, set up by one plan. pvecm edits the sshd configuration between two steps of that plan."""
    with Sandbox("alt-p8", hostname="pve1", absent=[nodes.get_node_address(2)]) as box:
        for path, (content, mode) in generate_root_key_files().items():
            box.put(path, content, mode)
        box.run("groupadd -r wheel && chown root:wheel /usr/bin/sudo && chmod 4710 /usr/bin/sudo").check()
        box.run("echo 'sudo 1.9.13-alt1' >>/var/lib/standin/packages").check()
        describe(box, ALL)
        plan_support.make_plan(box)
        plan_support.apply_plan(box).expect(0)
        yield box


def test_the_last_entries_are_undone_and_can_be_described_again(box: Sandbox) -> None:
    assert box.run("runuser -u anna -- sudo -n id -u").check().stdout == "0\n"
    assert "passwordauthentication no" in box.run("/usr/sbin/sshd -T").stdout and ANNA in box.read(CLUSTER_KEYS)
    describe(box, format_table("[ssh]", root_login="prohibit-password"))
    support.run(box, "apply", "--from", "manager").expect(0)
    assert read_expiry(box, "anna") == "1" and ANNA not in box.read("/home/anna/.ssh/authorized_keys")
    assert not box.exists("/etc/sudoers.d/pvegen-anna") and "wheel" not in box.run("id anna").stdout
    assert ANNA not in box.read(CLUSTER_KEYS) and "root@node" in box.read(CLUSTER_KEYS)
    assert "passwordauthentication yes" in box.run("/usr/sbin/sshd -T").stdout
    assert nodes.read_root_login_settings(box)[0] != "yes"
    describe(box, declare_account("anna", keys=[ANNA]))
    assert run_step(box, "apply").expect(78).failure_ids == ["returns.refused"]
    support.apply(box, "--only", "accounts", "--take-back").expect(0)
    assert read_expiry(box, "anna") == "" and ANNA in box.read("/home/anna/.ssh/authorized_keys")


def test_a_rollback_restores_an_account_that_existed(box: Sandbox) -> None:
    box.run("useradd -m -s /bin/sh -G adm ben").check()
    box.run(f"mkdir /home/ben/.ssh && echo '{OWN}' >/home/ben/.ssh/authorized_keys", user="ben").check()
    state = "getent passwd ben; id ben; cat /home/ben/.ssh/authorized_keys; ls /etc/sudoers.d | grep ben"
    before = box.run(state).stdout
    describe(box, declare_account("ben", keys=[OWN, BEN], groups=["adm", "staff"], shell="/bin/bash", sudo=True))
    run_step(box, "apply").expect(0)
    assert all(part in box.run(state).stdout for part in (BEN, "staff", "/bin/bash", "pvegen-ben"))
    run_step(box, "rollback").expect(0)
    assert box.run(state).stdout == before and read_expiry(box, "ben") == ""


def test_a_link_in_a_home_directory_is_not_followed_as_root(box: Sandbox) -> None:
    box.put("/root/private/authorized_keys", "", 0o600)
    box.run("useradd -m -p '*' carl && ln -s /root/private /home/carl/.ssh").check()
    describe(box, declare_account("carl", keys=[BEN]))
    assert "TODO by hand" in run_step(box, "apply").expect(0).stdout
    assert box.read("/root/private/authorized_keys") == ""
    assert run_step(box, "verify").expect(1).failure_ids == ["key.file|name=carl"]


def test_accounts_that_cannot_be_as_described_are_refused(box: Sandbox) -> None:
    box.run("useradd -r agent && useradd -u 1600 dora && mkdir /home/emil").check()
    accounts = {"agent": {}, "dora": {"uid": 1601}, "emil": {}, "staff": {}, "finn": {"uid": 1600, "groups": ["none"]}}
    describe(box, "".join(declare_account(name, **values) for name, values in accounts.items()))
    assert [one.split("|")[0] for one in run_step(box, "apply").expect(78).failure_ids] == [
        f"account.{fault}" for fault in ("system", "other_uid", "home_taken", "group_taken", "uid_taken", "no_group")
    ]


def test_a_described_group_is_created_before_its_members_and_files(box: Sandbox) -> None:
    groups = format_table("[[linux_group]]", name="ops") + format_table("[[linux_group]]", name="media", gid=2500)
    folder = format_table("[[file]]", path="/opt/media", directory=True, group="media")
    describe(box, groups + folder + declare_account("gina", groups=["ops", "media"]))
    part = ("--from", "linux-groups")
    assert "group.missing|group=ops" in run_step(box, "verify", "linux-groups").expect(1).failure_ids
    plan_support.make_plan(box, *part)
    plan_support.apply_plan(box, *part).expect(0)
    assert {"ops", "media"} <= {*box.run("id -Gn gina").stdout.split()}
    assert box.run("stat -c %g /opt/media").stdout == "2500\n"
    support.run(box, "verify", *part).expect(0)

    describe(box, groups.replace("2500", "2501") + format_table("[[linux_group]]", name="other", gid=2500))
    faults = [one.split("|")[0] for one in run_step(box, "apply", "linux-groups").expect(78).failure_ids]
    assert faults == ["group.other_gid", "group.gid_taken"]
    describe(box, declare_account("gina"))
    support.run(box, "apply", "--from", "accounts").expect(0)
    assert box.run("getent group media").stdout == "media:x:2500:\n"


def test_only_a_plan_removes_undescribed_accounts_and_keys(box: Sandbox) -> None:
    box.run(f"useradd -m eve && useradd tf-1 && printf '%s\\n' '{BEN}' '{OWN}' >>{CLUSTER_KEYS}").check()
    kept = ["account/tf-*", "root-key/own"]
    describe(box, format_table("[exclusive]", tables=["account", "ssh.root_keys"], **{"except": kept}))
    assert "TODO by plan" in support.run(box, "apply", "--from", "accounts").expect(2).stdout
    assert read_expiry(box, "eve") == "" and BEN in box.read(CLUSTER_KEYS)
    plan_support.make_plan(box, "--from", "accounts")
    plan_support.apply_exactly(box, "--from", "accounts")
    assert [read_expiry(box, name) for name in ("eve", "tf-1", "root", "sshd")] == ["1", "", "", ""]
    assert [line.split()[-1] for line in box.read(CLUSTER_KEYS).splitlines() if line] == ["root@node", "own"]
