"""Tests that a run detects and reports obstacles up front, instead of stopping halfway or waiting silently."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make

pytestmark = pytest.mark.sandbox

HELD = ["pve-cluster", "pveproxy"]
ALONE = support.ONE.format(target="alt-p8")
HOSTS = "127.0.0.1 localhost.localdomain localhost\n"
# The file system of these tests has no attributes, so a mock lsattr reports one.
PROTECT = """cat >/usr/sbin/lsattr <<'END' && chmod 755 /usr/sbin/lsattr
#!/bin/sh
shift
for one; do [ "$one" != {path} ] || echo "----i--------- $one"; done
END"""
OBSTACLES = {
    "an attribute": (PROTECT, "rm /usr/sbin/lsattr", "{path} is immutable or append-only"),
    "a mount": ("mount --bind {path} {path}", "umount {path}", "{path} is a mount point"),
}


@pytest.mark.weekly
@pytest.mark.parametrize("obstacle", OBSTACLES)
def test_rollback_names_what_it_cannot_restore_and_restores_all_else(make: Make, obstacle: str) -> None:
    begins, ends, message = (text.replace("{path}", "/etc/hosts") for text in OBSTACLES[obstacle])
    box = make(ALONE, held=HELD)
    box.put("/etc/hosts", HOSTS)
    zone = box.read("/etc/sysconfig/clock")
    for step in ("time", "names"):
        support.apply(box, "--only", step).expect(0)
    ours = box.read("/etc/hosts")
    box.run(begins).check()
    for _ in range(2):
        done = support.run(box, "rollback")
        assert done.status == 1 and [text for text in done.failures if message in text] == done.failures, done
        assert all(point.yaml.get("help") for point in done.tap.failures())
        assert (box.read("/etc/hosts"), box.read("/etc/sysconfig/clock")) == (ours, zone)
    box.run(ends).check()
    support.run(box, "rollback").expect(0)
    assert box.read("/etc/hosts") == HOSTS and not box.exists(support.STATE)


@pytest.mark.weekly
def test_rollback_leaves_the_network_running_if_its_files_cannot_be_restored(make: Make) -> None:
    box = make(ALONE, held=HELD)
    support.apply(box, "--only", "bridge").expect(0)
    options = "/etc/net/ifaces/vmbr0/options"
    box.run(f"mount --bind {options} {options}").check()
    box.forget_calls()
    done = support.run(box, "rollback")
    assert done.status == 1 and f"bridge: {options} is a mount point" in "".join(done.failures), done
    assert [words for words in support.list_unit_changes(box) if "start" in words or "stop" in words] == []
    box.run(f"umount {options}").check()
    support.run(box, "rollback").expect(0)


def test_a_file_that_is_a_mount_point_is_refused(make: Make) -> None:
    box = make(ALONE, held=HELD)
    box.run("mount --bind /etc/hosts /etc/hosts").check()
    done = support.apply(box, "--only", "names").expect(78)
    assert "/etc/hosts is a mount point" in "".join(done.failures)


def suspend_pmxcfs(box: Sandbox, *, on: bool = True) -> None:
    """Suspends the server of /etc/pve to simulate a hung cluster file system, or resumes it."""
    box.run(f"kill -{'STOP' if on else 'CONT'} $(pgrep -f '[p]mxcfs')").check()


@pytest.mark.weekly
def test_a_hung_cluster_file_system_is_reported(make: Make) -> None:
    """A process that accesses it blocks forever, and may not even be killable."""
    box = make(support.ONE.format(target="pve-9"))
    for step in ("names", "services"):
        support.apply(box, "--only", step).expect(0)
    suspend_pmxcfs(box)
    for call, status in (("check", 78), ("apply", 78), ("verify", 1)):
        done = support.run(box, call)
        assert done.status == status and "/etc/pve does not respond" in done.stdout, done
    suspend_pmxcfs(box, on=False)
    support.check(box).expect(2)


def test_check_refuses_when_run_has_too_little_free_space(make: Make) -> None:
    box = make(ALONE, held=HELD)
    box.run(
        "mkdir /root/run && cp -a /run/. /root/run && mount -t tmpfs -o size=900k none /run && cp -a /root/run/. /run"
    ).check()
    done = support.check(box).expect(78)
    assert "Full or read-only: /run" in done.stdout, done


@pytest.mark.weekly
def test_a_failed_service_start_is_not_reported_as_a_change(make: Make) -> None:
    box = make(ALONE, held=HELD)
    box.set_unit("lxcfs", ExecStart="false")
    box.run("systemctl daemon-reload; systemctl stop lxcfs")
    done = support.apply(box, "--only", "services")
    assert "lxcfs is not running" in done.failures and "changed: lxcfs" not in done.stdout, done


@pytest.mark.parametrize("seconds", ["1000000", "999999999999999"])
def test_a_confirm_timeout_too_large_for_systemd_is_a_usage_error(make: Make, seconds: str) -> None:
    box = make(ALONE, held=HELD)
    done = support.run(box, "apply", "--confirm-within", seconds, tap=False)
    assert done.status == 64 and "at most 999999" in done.stderr, done


def test_close_names_the_process_that_holds_the_lock(make: Make) -> None:
    box = make(held=HELD)
    box.put("/root/hold", "touch /run/held\nuntil pgrep -f '^flock -w'; do sleep 0.1; done\n")
    holder = "flock /run/pvegen/lock sh /root/hold"
    box.run(f"mkdir -p /run/pvegen; {holder} >/dev/null 2>&1 & until [ -e /run/held ]; do sleep 0.1; done").check()
    done = support.run(box, "close", tap=False)
    assert done.status == 0 and "waiting up to 60 s: another pvegen script is running" in " ".join(
        done.stdout.split()
    ), done
    assert holder in " ".join(done.stdout.split())


def test_apply_refuses_when_flock_is_missing(make: Make) -> None:
    box = make(ALONE, held=HELD)
    box.run("mv $(command -v flock) /root").check()
    done = support.apply(box).expect(78)
    assert "the flock command is missing" in done.stdout


def test_a_slow_command_is_shown_on_the_terminal(make: Make) -> None:
    """The mock command exits only after the script's other child process has printed the progress line."""
    box = make(ALONE, held=HELD)
    waits = (
        'if [ "$1" = restart ] || [ "$1" = start ]; then while pgrep -P "$PPID" -f pve1.sh >/dev/null; do :; done; fi\n'
    )
    box.put("/usr/sbin/systemctl", f'#!/usr/bin/dash\n{waits}exec /usr/bin/systemctl "$@"\n', 0o755)
    done = box.run(["sh", support.PLACE, "apply", "--only", "time"], tty=True, timeout=120)
    assert done.status == 0 and "...     time          systemctl start" in done.stdout, done
