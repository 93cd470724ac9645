"""Runs check, apply, a second apply, check and verify in each shell, and tests the informational commands."""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
from collections.abc import Callable

import pytest
from faults import sample
from faults.trials import Trial, start_trial
from sandbox import Sandbox
from sandbox.requirements import require
from sandbox.systems import UNPACKED

from scripts import support
from scripts.conftest import Make
from scripts.support import Run

pytestmark = pytest.mark.sandbox

USAGE_ERRORS = [["aply"], ["check", "apply"], ["--only"], ["--only", "nosuch"], ["--from", "BRIDGE"], ["--force"], [""]]
STEPS = {
    "alt-p8": "host time bridge mirror names ssh root-login rrdcached stub services trust create manager datacenter health exclusive",
    "alt-p11": "host time bridge names ssh root-login services trust create manager datacenter health exclusive",
}
Compare = Callable[[str, Run], None]


@pytest.fixture
def same_in_all_shells(system: str, tmp_path_factory: pytest.TempPathFactory, worker_id: str) -> Compare:
    """Returns compare(call, run), which fails if an earlier shell had another exit status or output, ignoring times.

    The first shell's output is stored in a directory that all pytest workers share.
    """
    base = tmp_path_factory.getbasetemp()
    folder = base if worker_id == "master" else base.parent

    def compare(call: str, run: Run) -> None:
        name = hashlib.sha256(f"{system} {call}".encode()).hexdigest()
        mine = folder / f"{name}.{worker_id}"
        mine.write_text(f"exit status {run.status}\n{support.mask_volatile_values(run.stdout)}", "utf-8")
        with contextlib.suppress(FileExistsError):
            os.link(mine, folder / name)
        assert mine.read_text("utf-8") == (folder / name).read_text("utf-8")

    return compare


def install_standalone_busybox(box: Sandbox) -> str:
    """Installs a busybox whose shell prefers its own applets, such as "rpm" and "ip", and returns the shell's name."""
    path = UNPACKED / "busybox-static/bin/busybox"
    unpacked = "busybox-static has to be unpacked below .debian, as .ci/install does it"
    require("tests of a busybox with its own commands", None if path.exists() else unpacked)
    box.put("/usr/bin/busybox", path.read_bytes(), 0o755)
    assert box.run("command -v sed", shell="busybox").stdout == "sed\n"
    return "busybox"


@pytest.mark.weekly
@pytest.mark.parametrize(("system", "shell"), [("alt-p8", shell) for shell in ("dash", "bash-posix", "busybox-static")])
def test_check_apply_and_verify_behave_the_same_in_every_shell(
    make: Make, system: str, shell: str, same_in_all_shells: Compare
) -> None:
    # Whether p11's pveproxy has failed yet, without a name for its node, is a matter of milliseconds.
    box = make(support.TEXTS[system], held=["pveproxy"])
    if shell == "busybox-static":
        shell = install_standalone_busybox(box)
    before = support.take_snapshot(box)

    box.forget_calls()
    run = support.check(box, shell=shell).expect(2)
    same_in_all_shells("check", run)
    assert run.tap.failures() == [] and run.tap.bail is None
    assert run.changes == len(run.tap.todo()) > 10
    assert support.diff_snapshots(before, support.take_snapshot(box)) == []
    assert support.list_unit_changes(box) == []

    run = support.apply(box, shell=shell).expect(0)
    same_in_all_shells("apply", run)
    assert run.failures == []
    assert "quorate" in box.read("/etc/pve/.members")
    head, _, logged = box.read(f"{support.LOG}/mypve.log").lstrip().partition("\n")
    assert head.endswith(" pve1 apply") and run.stdout.endswith(logged) and "# Done. " in logged

    before = support.take_snapshot(box, skip=[support.LOG])
    box.forget_calls()
    run = support.apply(box, shell=shell).expect(0)
    same_in_all_shells("apply again", run)
    assert run.changes == 0
    assert support.diff_snapshots(before, support.take_snapshot(box, skip=[support.LOG])) == []
    assert support.list_unit_changes(box) == []

    before = support.take_snapshot(box, skip=[support.LOG])
    same_in_all_shells("check again", support.check(box, shell=shell).expect(0))
    same_in_all_shells("verify", support.verify(box, shell=shell).expect(0))
    # verify writes only its receipt.
    assert support.diff_snapshots(before, support.take_snapshot(box, skip=[support.LOG])) == []
    assert support.list_unit_changes(box) == []


@pytest.mark.parametrize(("system", "shell"), [("alt-p11", "dash"), ("alt-p8", "dash"), ("alt-p8", "busybox")])
def test_steps_help_and_usage_errors_change_nothing_and_match_in_every_shell(
    make: Make, system: str, shell: str, same_in_all_shells: Compare
) -> None:
    box = make(support.TEXTS[system], held=["pve-cluster", "pveproxy"])
    before = support.take_snapshot(box)
    box.forget_calls()

    listed = support.run(box, "steps", shell=shell, tap=False).expect(0)
    same_in_all_shells("steps", listed)
    assert " ".join(line.split()[0] for line in listed.stdout.splitlines()) == STEPS[system]

    usage = support.run(box, "help", shell=shell, tap=False).expect(0)
    same_in_all_shells("help", usage)
    assert support.run(box, "--help", shell=shell, tap=False).expect(0).stdout == usage.stdout
    assert all(f"\n  {call} " in usage.stdout for call in ("check", "apply", "verify", "steps", "help"))

    for words in USAGE_ERRORS:
        wrong = support.run(box, *words, shell=shell, tap=False)
        assert (wrong.status, wrong.stdout) == (64, ""), f"{words}: {wrong}"
        assert wrong.stderr.endswith(
            "\nAll commands and options: sh /root/pve1.sh help; all steps: sh /root/pve1.sh steps\n"
        ), wrong
        same_in_all_shells(" ".join(words), Run(wrong.status, wrong.stderr, ""))

    assert support.diff_snapshots(before, support.take_snapshot(box)) == []
    assert box.calls() == []


@pytest.mark.weekly
def test_the_default_command_is_check(make: Make) -> None:
    box = make(support.TEXTS["alt-p8"], held=["pve-cluster", "pveproxy"])
    assert support.run(box).expect(2).stdout == support.check(box).expect(2).stdout


# Fault injection in the shells that tests/faults omits (it uses dash) -----------------------------------------------

FORKS = "clone,clone3,fork,vfork"
STATUS = {"HUP": 129, "INT": 130, "TERM": 143}


def apply_with_signal(tried: Trial, n: int, signal: str = "KILL") -> int:
    """Runs apply, sends the signal at the shell's N-th fork of one kind, and returns the exit status."""
    words = ["strace", "-qq", "-o", "/dev/null", "-e", f"inject={FORKS}:signal={signal}:when={n}"]
    done = tried.apply(*words)
    status = STATUS.get(signal, 137)
    assert done.status in (0, status), (n, done)
    if done.status and signal != "KILL":
        assert re.search("^Bail out! INTERRUPTED", done.stdout, re.M), done
    return done.status


def killed(tried: Trial, n: int) -> None:
    apply_with_signal(tried, n)


def signalled(tried: Trial, n: int) -> None:
    apply_with_signal(tried, n, sorted(STATUS)[n % 3])


def on_a_full_disk(tried: Trial, n: int) -> None:
    tried.box.fill_disk(4096 * (n % 24))
    done = tried.apply()
    tried.box.empty_disk()
    assert done.status in (0, 1, 78), done
    assert done.status == 0 or re.search("^Bail out! .", done.stdout, re.M), done


FAULTS = [(killed, "busybox"), (signalled, "bash-posix"), (on_a_full_disk, "busybox")]


@pytest.mark.weekly
@pytest.mark.parametrize(("disturb", "shell"), FAULTS, ids=["killed", "signalled", "full"])
def test_the_next_run_recovers_from_a_kill_a_signal_or_a_full_disk(
    disturb: Callable[[Trial, int], None], shell: str
) -> None:
    """Injects one fault, or more in an exhaustive run. The end state must match a fault-free run in dash."""
    chance = sample.make_rng("shells", shell, disturb.__name__)
    for _ in range(12 if sample.EVERY else 1):
        with start_trial("alone", chance.choice(sorted(support.TEXTS))) as tried:
            tried.shell = shell
            disturb(tried, chance.randrange(25, 60))
            tried.finish(f"{disturb.__name__} in {shell}", booted=True)
