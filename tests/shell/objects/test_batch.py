"""The helper process that runs Proxmox VE commands in a batch: when it is used, and how it ends.

The module PVE::CLI::pveum is a mock here. tests/contracts/in_lab/test_batch.py compares the real programs.
"""

from __future__ import annotations

import functools
import shlex
from pathlib import Path

import pytest
from helpers.runtime_support import mock_output, read_chapters, run_runtime
from sandbox.waiting import wait_until

pytestmark = pytest.mark.not_quick

WRAPPER = (
    "#!/usr/bin/perl\n\nuse strict;\nuse warnings;\n\nuse PVE::CLI::pveum;\n\nPVE::CLI::pveum->run_cli_handler();\n"
)
# Each command appends its name, and whether a helper has forked it, to the file "calls".
MODULE = r"""
package PVE::CLI::pveum;
my $loader = $$;
warn "deprecated plugin\n" if -e "warns";
sub append { open my $file, ">>", shift or die; print $file "@_\n" }
sub run_cli_handler {
    my $command = shift @ARGV;
    append("calls", $command, $loader == $$ ? "program" : "helper");
    append("helper", $loader) if $loader != $$;
    if ($command eq "print") { print join("|", @ARGV), "\n" }
    if ($command eq "die") { $! = 0; die "no such user\n" }
    if ($command eq "exit") { exit $ARGV[0] }
    if ($command eq "kill-helper") { kill KILL => $loader }
    if ($command eq "kill-script") { kill KILL => $ARGV[0] }
    if ($command eq "try-lock") { append("lock-state", system("flock", "-n", "lock", "true") ? "held" : "free") }
    exit 0;
}
1;
"""
# `pve` calls pveum with the redirections of `run`, and prints its output and exit status.
SETUP = """
export PATH="$PWD:$PATH" PERL5LIB="$PWD"
phase=want call=apply step=access
pve() { in_utf8 pveum "$@" </dev/null >output 2>&1; set -- "$?"; cat output; [ "$1" = 0 ] || echo "status $1"; }
"""


@functools.cache
def read_batch_functions() -> str:
    return read_chapters("cluster", "batch").replace("/run/pvegen/", "./")


class Batch:
    """A folder with a mock of pveum, in which a step runs in a batch."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        (folder / "PVE/CLI").mkdir(parents=True)
        (folder / "PVE/CLI/pveum.pm").write_text(MODULE)
        (folder / "pveum").write_text(WRAPPER)
        (folder / "pveum").chmod(0o755)

    def run(self, step: str, version: str = "9.2.11", after: str = "") -> str:
        """Runs STEP in a batch and then AFTER, and returns the output."""
        package = mock_output("installed", f"installed pve-manager {version}\n")
        commands = f"step_access() {{\n{step}\n}}\nin_batch step_access\n{after}"
        return run_runtime(f"cd {shlex.quote(str(self.folder))}\n{read_batch_functions()}{package}{SETUP}{commands}")

    def list_calls(self) -> list[str]:
        return (self.folder / "calls").read_text().splitlines()

    def wait_for_helper_to_end(self) -> None:
        pid = (self.folder / "helper").read_text().split()[0]
        wait_until(lambda: not Path(f"/proc/{pid}/exe").exists(), "the helper has ended", every=0.02)


@pytest.fixture
def batch(tmp_path: Path) -> Batch:
    return Batch(tmp_path)


def test_the_second_call_starts_a_helper_that_ends_with_the_step(batch: Batch) -> None:
    wait = 'read -r pid <helper; while [ -e "/proc/$pid/exe" ]; do sleep 0.02; done'
    batch.run("pve one; pve two; pve three", after=f"{wait}; pve later")
    assert batch.list_calls() == ["one program", "two helper", "three helper", "later program"]
    assert not list(batch.folder.glob("batch.*"))


def test_arguments_output_and_exit_status_are_those_of_the_program(batch: Batch) -> None:
    step = "pve one; pve exit 3; pve die; pve print '' 'a  b' --comment 'J%C3%BCrg%0Aend 1' ''"
    expected = "status 3\nno such user\nstatus 255\n|a  b|--comment|Jürg\nend 1|\n"
    assert batch.run(step) == expected
    assert batch.list_calls()[1:] == ["exit helper", "die helper", "print helper"]
    assert batch.run(step, version="8.4.1") == expected


@pytest.mark.parametrize("version", ["9.2.11", "9.3.1"])
def test_a_tested_version_gets_a_helper(batch: Batch, version: str) -> None:
    batch.run("pve one; pve two", version)
    assert batch.list_calls() == ["one program", "two helper"]


def test_pvesh_loads_the_api_once_and_its_own_module_for_each_command(batch: Batch) -> None:
    """PVE::CLI::pvesh derives its options from the arguments while it loads."""
    (batch.folder / "PVE/API2.pm").write_text("$PVE::API2::loader = $$;")
    (batch.folder / "PVE/CLI/pvesh.pm").write_text(
        "package PVE::CLI::pvesh; use PVE::API2; my $path = $ARGV[1];\n"
        'sub run_cli_handler { print $path, $PVE::API2::loader == $$ ? " program\\n" : " helper\\n" } 1;'
    )
    (batch.folder / "pvesh").write_text(WRAPPER.replace("pveum", "pvesh"))
    (batch.folder / "pvesh").chmod(0o755)
    step = "for path in /a /b /c; do in_utf8 pvesh set $path </dev/null >output 2>&1; cat output; done"
    assert batch.run(step) == "/a program\n/b helper\n/c helper\n"


@pytest.mark.parametrize("version", ["8.4.1", "9.1.9", "9.4.0", "9.20.1", "10.2.0"])
def test_an_untested_version_gets_no_helper(batch: Batch, version: str) -> None:
    batch.run("pve one; pve two", version)
    assert batch.list_calls() == ["one program", "two program"]


@pytest.mark.parametrize(
    "program",
    [WRAPPER.replace("perl", "perl -I."), WRAPPER.replace("()", "(no_init => 1)"), f"{WRAPPER}{' ' * 5000}exit 1;\n"],
    ids=["option", "argument", "more code"],
)
def test_a_program_that_is_not_the_plain_wrapper_gets_no_helper(batch: Batch, program: str) -> None:
    (batch.folder / "pveum").write_text(program)
    batch.run("pve one; pve two")
    assert batch.list_calls() == ["one program", "two program"]


def test_a_program_that_is_replaced_during_the_step_is_called_from_then_on(batch: Batch) -> None:
    batch.run("pve one; pve two; echo >>pveum; pve three; pve four")
    assert batch.list_calls() == ["one program", "two helper", "three program", "four program"]


def test_a_warning_of_the_module_is_not_lost(batch: Batch) -> None:
    assert batch.run(": >warns; pve one; pve two; pve three") == "deprecated plugin\n" * 3


@pytest.mark.parametrize(
    "command",
    [
        "echo password | in_utf8 pveum other >output 2>&1",
        "in_utf8 pveum other </dev/null 2>&1 | cat",
        "hidden_options='--key value'; pve other --key '(hidden)'; hidden_options=''",
    ],
    ids=["input", "output to a pipe", "hidden value"],
)
def test_a_command_that_may_handle_a_secret_stays_out_of_the_helper(batch: Batch, command: str) -> None:
    batch.run(f"pve one; pve two; {command}; pve four")
    assert batch.list_calls() == ["one program", "two helper", "other program", "four helper"]


def test_a_command_with_an_unknown_outcome_is_not_repeated(batch: Batch) -> None:
    output = batch.run("pve one; pve kill-helper; pve three")
    assert output.endswith("Its outcome is unknown.\nstatus 125\n")
    assert batch.list_calls() == ["one program", "kill-helper helper", "three program"]


def test_only_a_running_command_holds_the_lock(batch: Batch) -> None:
    step = "exec 9>>lock; flock 9; pve one; pve try-lock; exec 9>&-; pve try-lock"
    batch.run(step)
    assert batch.list_calls()[1:] == ["try-lock helper"] * 2
    assert (batch.folder / "lock-state").read_text() == "held\nfree\n"


def test_the_helper_ends_after_the_script_is_killed(batch: Batch) -> None:
    batch.run('pve one; pve kill-script "$$"; pve three')
    batch.wait_for_helper_to_end()
    assert batch.list_calls() == ["one program", "kill-script helper"]
    assert not list(batch.folder.glob("batch.*"))
