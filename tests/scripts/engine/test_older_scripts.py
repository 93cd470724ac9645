"""A node records which builds it has run, so an older script does not revert the changes of a newer one."""

from __future__ import annotations

import pytest

from scripts import support
from scripts.applied_nodes import make_applied_node
from scripts.conftest import Make
from scripts.plan_support import make_plan

pytestmark = [pytest.mark.sandbox, pytest.mark.core]

ONE = (
    support.ONE.format(target="pve-9")
    + """
[[storage]]
id = "data"
type = "dir"
path = "/srv/data"
keep_last = 3

[[group]]
name = "admins"
comment = "first"

[[user]]
name = "anna@pve"
comment = "Anna"

"""
)
PETR = '[[user]]\nname = "petr@pve"\ngroups = ["admins"]\n'
OLD, NEW = "/root/old.sh", "/root/new.sh"


def test_an_older_script_does_not_recreate_a_removed_user(make: Make) -> None:
    box = make_applied_node(make, ONE + PETR)
    box.put(OLD, box.read(support.PLACE))
    newer = support.replace_each(ONE, ('"first"', '"second"'), ("keep_last = 3", "keep_last = 5"))
    box.put(NEW, support.build(newer)["pve1"])
    box.run("pveum userdel petr@pve").check()
    # A build that the node has not seen yet is applied normally.
    support.apply(box, path=NEW).expect(0)
    after = support.take_snapshot(box), box.read("/etc/pve/user.cfg"), box.read("/etc/pve/storage.cfg")
    for call in ("check", "apply"):
        refused = support.run(box, call, path=OLD).expect(78)
        [why] = refused.failures
        assert why.endswith(": storage: storage/data, access: group/admins, access: user/petr@pve"), why
        assert "sh /root/old.sh apply --take-back" in refused.stdout and "newest.sh" in refused.stdout
    assert (support.take_snapshot(box), box.read("/etc/pve/user.cfg"), box.read("/etc/pve/storage.cfg")) == after

    # A setting on which both builds agree has only drifted, so either script corrects it.
    box.run("pveum usermod anna@pve --comment other").check()
    assert (
        support.apply(box, "--only", "access", path=OLD)
        .expect(78)
        .failures[0]
        .endswith("group/admins, access: user/petr@pve")
    )
    box.run("pveum groupmod admins --comment first; pveum useradd petr@pve --groups admins").check()
    assert support.apply(box, "--only", "access", path=OLD).expect(0).changes == 1
    assert ":Anna:" in box.read("/etc/pve/user.cfg")


def test_the_take_back_option_lets_an_older_script_revert_a_change(make: Make) -> None:
    box = make_applied_node(make, ONE)
    box.put(OLD, box.read(support.PLACE))
    box.put(NEW, support.build(support.replace_each(ONE, ("Europe/Moscow", "Asia/Omsk")))["pve1"])
    support.apply(box, path=NEW).expect(0)
    assert "/etc/localtime" in support.apply(box, path=OLD).expect(78).failures[0]
    # After "git revert" a new build is identical to the old script.
    refusal = support.apply(box, "--only", "time", path=OLD).expect(78).stdout
    assert f"sh {OLD} apply --only time --take-back" in refusal and "build" not in refusal
    assert f"sh {OLD} apply --ask --take-back" in support.run(box, "check", "--take-back", path=OLD).expect(2).stdout
    support.apply(box, "--take-back", path=OLD).expect(0)
    assert box.read("/etc/localtime") == box.read("/usr/share/zoneinfo/Europe/Moscow")
    # The old script now counts as the newest.
    assert support.apply(box, path=OLD).expect(0).changes == 0
    assert "/etc/localtime" in support.apply(box, path=NEW).expect(78).failures[0]


def test_the_plan_of_a_reverted_build_removes_the_user_that_otherwise_stays(make: Make) -> None:
    box = make_applied_node(make, ONE + PETR)
    box.put(OLD, support.build(ONE)["pve1"])
    assert "change exclusive removal user/petr@pve" in make_plan(box, "--take-back", path=OLD).splitlines()
    assert "Access remains on pve1 for: user/petr@pve." in support.apply(box, "--take-back", path=OLD).expect(2).stdout
    assert "petr@pve" in box.read("/etc/pve/user.cfg")


def test_a_script_that_is_read_from_a_pipe_is_recorded_as_newer(make: Make) -> None:
    box = make_applied_node(make, ONE)
    box.put(NEW, support.build(support.replace_each(ONE, ('"Anna"', '"Anna K."')))["pve1"])
    assert box.run(f"cat {NEW} | sh -s apply").status == 2  # a password is missing
    assert "user/anna@pve" in support.apply(box).expect(78).failures[0]
