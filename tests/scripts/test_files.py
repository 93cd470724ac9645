"""Files are replaced whole and as they were but for their text; nothing that somebody planted is written through.

And one run at a time.
"""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from . import support
from .conftest import Make
from .nodes import trash
from .support import PLACE, Run

pytestmark = pytest.mark.sandbox

HELD = ["pve-cluster", "pveproxy"]
ALONE = {target: support.ONE.format(target=target) for target in support.TEXTS}
HOSTS = "127.0.0.1 localhost.localdomain localhost\n"
TEMPORARY = "/etc/.hosts.pvegen"


def names(box: Sandbox, **more: str) -> Run:
    return support.apply(box, "--only", "names", **more)


def refused(box: Sandbox, reason: str, *, failures: bool = True) -> Run:
    """Applies the names; refused for this reason, with nothing touched."""
    before = support.picture(box)
    run = names(box)
    assert run.status == 78 and reason in run.stdout, str(run)
    assert bool(run.failures) == failures, str(run)
    assert all(point.yaml.get("help") for point in run.tap.failures())
    assert support.untouched(before, support.picture(box)) == []
    return run


# What a replaced file keeps -------------------------------------------------------------------------------------


@pytest.mark.ci
@pytest.mark.trap("B18")
@pytest.mark.parametrize("target", support.TEXTS)
def test_owner_mode_access_list_and_attributes_are_kept(make: Make, target: str) -> None:
    box = make(ALONE[target], held=HELD)
    box.put("/etc/hosts", HOSTS)
    box.run("chown 12:34 /etc/hosts; chmod 640 /etc/hosts; setfacl -m u:13:r /etc/hosts").check()
    box.run("setfattr -n trusted.theirs -v 'a b' /etc/hosts").check()
    look = "stat -c '%u %g %a' /etc/hosts; getfacl -n /etc/hosts; getfattr -d -m - -e hex /etc/hosts"
    before = box.run(look).check().stdout
    assert "12 34 640" in before and "user:13:r--" in before and "trusted.theirs" in before
    names(box).expect(0)
    assert "pve1" in box.read("/etc/hosts")
    assert box.run(look).stdout == before
    # The first copy has them too, so that rollback can put them back.
    box.run("setfacl -b /etc/hosts; setfattr -x trusted.theirs /etc/hosts").check()
    support.run(box, "rollback", "--only", "names").expect(0)
    assert box.read("/etc/hosts") == HOSTS
    assert box.run(look).stdout == before
    assert trash(box) == []


@pytest.mark.trap("B18")
def test_an_attribute_that_cannot_be_kept_ends_the_run(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.put("/etc/hosts", HOSTS)
    box.run("setfattr -n trusted.theirs -v yes /etc/hosts").check()
    cannot = '#!/bin/sh\ncase "$*" in *=xattr*{}) exit 1 ;; esac\nexec /usr/bin/cp "$@"\n'
    box.put("/usr/sbin/cp", cannot.format(""), 0o755)
    run = names(box).expect(1)
    assert "cannot write /var/lib/pvegen/alone" in run.stdout and "support all attributes" in " ".join(
        run.stdout.split()
    )
    assert box.read("/etc/hosts") == HOSTS and trash(box) == []
    # A first copy that has them does not help the file itself.
    box.put("/usr/sbin/cp", cannot.format("/etc/.hosts.pvegen"), 0o755)
    run = names(box).expect(1)
    assert "cannot write /etc/hosts" in run.stdout
    assert box.read("/etc/hosts") == HOSTS and trash(box) == []


# What is refused before anything is changed ---------------------------------------------------------------------

PLACES = {
    "a hard link": ("ln /etc/hosts /root/other", "/etc/hosts has hard links"),
    "a directory that a group can write to": (
        "chmod 775 /etc",
        "is under /etc, which is writable by users other than root",
    ),
    "a directory that all can write to": (
        "chmod 1777 /etc",
        "is under /etc, which is writable by users other than root",
    ),
    "a directory of a user's": ("chown 12 /etc", "is under /etc, which is writable by users other than root"),
    "an access list": ("setfacl -m u:13:rwx /etc", "is under /etc, which is writable by users other than root"),
}


@pytest.mark.ci
@pytest.mark.trap("B17")
@pytest.mark.parametrize("place", PLACES)
def test_a_place_where_a_file_cannot_be_replaced_safely(make: Make, place: str) -> None:
    command, reason = PLACES[place]
    box = make(ALONE["alt-p8"], held=HELD)
    box.put("/etc/hosts", HOSTS)
    box.run(command).check()
    refused(box, reason)


def test_a_place_far_below_one_that_a_group_can_write_to(make: Make) -> None:
    """Whoever can write to /etc can put another /etc/sysconfig there."""
    box = make(ALONE["alt-p8"], held=HELD)
    box.put("/etc/sysconfig/rrdcached", "OPTIONS=-w 60\n")
    box.run("chgrp mail /etc; chmod 775 /etc").check()
    run = support.apply(box, "--only", "rrdcached").expect(78)
    assert run.failures == [
        "rrdcached: /etc/sysconfig/rrdcached is under /etc, which is writable by users other than root"
    ]
    assert "ls -ld /etc. If nobody else needs to write there: chown root /etc && chmod go-w /etc" in str(
        run.tap.failures()[0].yaml
    )


@pytest.mark.parametrize(("path", "letter"), [("/etc", "i")])
def test_a_file_that_is_protected_by_an_attribute(make: Make, path: str, letter: str) -> None:
    """Told by a lsattr of ours, since the file system of these tests has no such attributes."""
    box = make(ALONE["alt-p8"], held=HELD)
    box.put("/etc/hosts", HOSTS)
    flags = f'[ "$one" = {path} ] && flags=----{letter}----e----'
    loop = f'shift\nfor one; do flags=---------e----; {flags}; printf "%s %s\\n" "$flags" "$one"; done\n'
    box.put("/usr/sbin/lsattr", f"#!/bin/sh\n{loop}", 0o755)
    refused(box, f"{path} is immutable or append-only")


@pytest.mark.trap("B18")
def test_hard_links_part_where_that_is_asked_for(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.put("/etc/hosts", HOSTS)
    box.run("ln /etc/hosts /root/other").check()
    support.apply(box, "--only", "names", "--overwrite").expect(0)
    assert box.read("/root/other") == HOSTS and "pve1" in box.read("/etc/hosts")


# What stands under our temporary names --------------------------------------------------------------------------

PLANTED = {
    "a link": f"ln -s /root/victim {TEMPORARY}",
    "a hard link": f"ln /root/victim {TEMPORARY}",
    "a pipe": f"mkfifo {TEMPORARY}",
}


@pytest.mark.ci("a link")
@pytest.mark.trap("B17")
@pytest.mark.parametrize("planted", PLANTED)
def test_what_stands_under_our_temporary_name_is_not_written_through(make: Make, planted: str) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.put("/root/victim", "mine\n")
    box.run(PLANTED[planted]).check()
    names(box).expect(0)
    assert box.read("/root/victim") == "mine\n"
    assert "pve1" in box.read("/etc/hosts") and trash(box) == []


def test_what_a_killed_run_left_beside_a_file_that_is_right_by_now_is_removed(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.put("/root/victim", "mine\n")
    support.apply(box, "--only", "names").expect(0)
    support.apply(box, "--only", "time").expect(0)
    box.run(f"{PLANTED['a link']}; ln -s x /etc/.localtime.pvegen").check()
    box.put("/etc/.timezone.pvegen", "x")
    support.check(box, tap=False)
    assert len(trash(box)) > 1, "check touches nothing"
    for step in ("names", "time"):
        assert support.apply(box, "--only", step).expect(0).changes == 0
    assert trash(box) == [] and box.read("/root/victim") == "mine\n"


OWN = {
    "log": ("ln -s /srv/bait /var/log/pvegen", "/var/log/pvegen"),
    "state": ("ln -s /srv/bait /var/lib/pvegen", "/var/lib/pvegen"),
    "a user's lock": ("mkdir -p /run/pvegen; chown 12 /run/pvegen", "/run/pvegen"),
    "a log that is a link": ("mkdir /var/log/pvegen; ln -s /srv/bait/x /var/log/pvegen/alone.log", "/var/log/pvegen"),
}


@pytest.mark.trap("B17")
@pytest.mark.parametrize("case", OWN)
def test_directories_of_ours_that_somebody_planted(make: Make, case: str) -> None:
    command, named = OWN[case]
    box = make(ALONE["alt-p8"], held=HELD)
    box.run(f"mkdir -m 755 /srv/bait; {command}").check()
    before = box.read("/etc/hosts"), box.tree("/srv/bait")
    run = names(box)
    assert run.status == 78 and named in run.stdout, str(run)
    assert (box.read("/etc/hosts"), box.tree("/srv/bait")) == before


def test_a_disk_without_room_is_not_taken_for_somebodys_work(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.run("mount -t tmpfs -o ro none /var/log").check()
    refused = support.run(box, "rollback", tap=False)
    assert refused.status == 78 and "cannot create /var/log/pvegen" in refused.stdout, str(refused)


# One run at a time ----------------------------------------------------------------------------------------------


def locker(make: Make) -> Sandbox:
    """A node whose script does nothing but take the lock, say so in /root/got, and hold it until /root/hold ends."""
    box = make(ALONE["alt-p8"], held=HELD)
    hold = 'printf "%s\\n" "$$" >>/root/got; sh /root/hold; exit 0'
    support.edit(box, ("take_lock 0\n        end_earlier_network_change\n", f"take_lock 0\n        {hold}\n"))
    box.put("/root/hold", "")
    return box


@pytest.mark.ci
@pytest.mark.trap("B2")
def test_of_runs_at_the_same_moment_one_gets_the_lock(make: Make) -> None:
    box = locker(make)
    # Until the other five have ended.
    others = '[ "$(cat /root/ended | wc -l)" -ge 5 ]'
    box.put("/root/hold", f"i=0; until {others} || [ $i -ge 600 ]; do i=$((i+1)); /usr/bin/sleep 0.05; done\n")
    words = f"sh {PLACE} apply"
    for turn in range(2):
        box.remove("/root/got")
        box.put("/root/ended", "")
        each = f"{{ {words} >/dev/null 2>&1; echo >>/root/ended; }}"
        box.run(f"for n in 1 2 3 4 5 6; do {each} & done; wait", timeout=60).check()
        assert box.read("/root/got").count("\n") == 1, turn


def test_a_run_that_was_killed_does_not_hold_the_lock(make: Make) -> None:
    box = locker(make)
    box.put("/root/hold", "exec sleep 60\n")
    words = f"sh {PLACE} apply"
    box.run(f"{words} >/dev/null 2>&1 & until [ -s /root/got ]; do /usr/bin/sleep 0.05; done").check()
    held = support.run(box, "apply", tap=False)
    assert held.status == 78 and "another pvegen script is running" in held.stdout
    box.put("/root/hold", "")
    ended = "while [ -d /proc/$pid ] || pgrep -f '^sleep 60' >/dev/null; do /usr/bin/sleep 0.05; done"
    box.run(f"read -r pid </root/got; kill -KILL $pid; pkill -KILL -f '^sleep 60'; {ended}").check()
    support.until_free(box)
    support.run(box, "apply", tap=False).expect(0)


@pytest.mark.trap("B2")
@pytest.mark.parametrize(("target", "shell"), [("alt-p8", "dash"), ("alt-p11", "busybox")])
def test_a_daemon_that_outlives_a_run_keeps_neither_the_lock_nor_the_log(make: Make, target: str, shell: str) -> None:
    """As one that serves a file system which the run has had mounted."""
    box = make(ALONE[target], held=HELD)
    daemon = "case $1 in start | restart) /usr/bin/sleep 600 >/dev/null 2>&1 & ;; esac\n"
    box.put("/usr/sbin/systemctl", f'#!/usr/bin/dash\n{daemon}exec /usr/bin/systemctl "$@"\n', 0o755)
    support.apply(box, shell=shell).expect(0)
    box.run("pgrep -f 'sleep 600'").check()
    box.run("flock -n /run/pvegen/lock true").check()
    assert box.run("ls -l /proc/[0-9]*/fd 2>/dev/null | grep /var/log/pvegen").stdout == ""
