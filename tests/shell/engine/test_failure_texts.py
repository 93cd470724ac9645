"""A failed check states its fault, and has an ID that does not depend on wording."""

from __future__ import annotations

import re
import subprocess
import tomllib
from pathlib import Path

import pytest
from scripts.tap import Tap, parse

from pvegen.shell.quote import remove_internal_markers
from pvegen.shell.render import Renderer

SNIPPETS = Path(__file__).resolve().parents[3] / "snippets"
SOURCES = {path.relative_to(SNIPPETS).as_posix(): path.read_text("utf-8") for path in SNIPPETS.rglob("*.sh")}
MESSAGES = {
    name: text
    for path in SNIPPETS.rglob("*messages.toml")
    for name, text in tomllib.loads(path.read_text("utf-8")).items()
}
SETUP = """
line_break='
'
call_typed=apply step=x log='' text='' quiet='' undo='' stage='' subtest='' receipt_to='' receipt_file='' again=n.sh
tap='' shown=0 top=0 bad=0 changes=0 changes_left=0 actual=''
wait_for() { shift 2; "$@"; }
finds() { actual='line 3: Bad option'; false; }
out 'TAP version 14'
subtest x
"""


def run_check(call: str, phase: str, line: str) -> Tap:
    """Runs one line of a step on top of the runtime, and returns the TAP."""
    script = (
        f"{Renderer().get_runtime('ifupdown2').text}\ncall={call} phase={phase}{SETUP}{line}\nsubtest_end\nout 1..1\n"
    )
    done = subprocess.run(["sh"], input=script, capture_output=True, text=True, check=False)
    assert done.stderr == "", done
    return parse(done.stdout)


def find_in_sources(pattern: str) -> list[str]:
    return [f"{name}: {found}" for name, text in SOURCES.items() for found in re.findall(pattern, text)]


@pytest.mark.not_quick
def test_every_check_has_a_failure_text() -> None:
    assert find_in_sources(r"""(?m)^[^#\n]*(?<![\w$=-])(?:need|expect|leave_to_people) +(?:\{\{ m\(|"[^$]|').*""") == []
    checked = {found.partition(": ")[2] for found in find_in_sources(r'\bcheck\("([^"]+)"')}
    assert len(checked) > 60
    assert [name for name in checked if MESSAGES.get(f"{name}_failed", MESSAGES[name]) == MESSAGES[name]] == []


@pytest.mark.not_quick
def test_every_failure_has_an_id() -> None:
    assert find_in_sources(r"\b(?:need_failed|failed) \{\{ m\(.*") == []


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("call", "phase", "line", "expected"),
    [
        ("check", "need", "need CHECK Fix finds", "x: FAULT"),
        ("verify", "want", "expect CHECK 5 Fix finds", "FAULT"),
        ("apply", "want", "expect CHECK 5 Fix finds", "FAULT (waited 5 s)"),
        ("verify", "want", "leave_to_people CHECK task Fix finds", "FAULT"),
    ],
)
def test_a_failure_states_the_fault_and_what_was_found(call: str, phase: str, line: str, expected: str) -> None:
    tap = run_check(call, phase, line.replace("CHECK", "--fault KEY FAULT CONDITION"))
    (failure,) = tap.failures()
    assert (failure.description, failure.yaml) == (expected, {"found": "line 3: Bad option\n", "help": "Fix\n"})
    assert call == "apply" or tap.has_comment("id: KEY")


def test_a_passed_check_states_its_condition() -> None:
    assert run_check("check", "need", "need --fault KEY FAULT CONDITION Fix true").find("x: CONDITION").ok


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("call", "phase", "line", "expected"),
    [
        ("check", "need", "need 'it runs' Fix false", "x: not true: it runs"),
        ("verify", "want", "expect 'it runs' 5 Fix false", "not true: it runs"),
        ("apply", "want", "expect 'it runs' 5 Fix false", "after 5 s still not true: it runs"),
    ],
)
def test_a_site_check_without_a_failure_text_reports_its_condition_as_not_true(
    call: str, phase: str, line: str, expected: str
) -> None:
    assert [failure.description for failure in run_check(call, phase, line).failures()] == [expected]


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("catalogue", "expected"),
    [
        ("", "x: the sshd configuration is invalid"),
        ('"ssh.fine" = "sshd ist gültig"', "x: not true: sshd ist gültig"),
        ('"ssh.fine" = "sshd ist gültig"\n"ssh.fine_failed" = "sshd ist ungültig"', "x: sshd ist ungültig"),
    ],
)
def test_a_translation_changes_the_text_but_not_the_id(tmp_path: Path, catalogue: str, expected: str) -> None:
    (tmp_path / "messages").mkdir()
    (tmp_path / "messages" / "en.toml").write_text(catalogue, "utf-8")
    arguments = remove_internal_markers(Renderer(tmp_path).messages.format_check_arguments("ssh.fine"))
    tap = run_check("check", "need", f"need {arguments} Fix false")
    assert [failure.description for failure in tap.failures()] == [expected] and tap.has_comment("id: ssh.fine")


def test_messages_keep_the_keywords_that_the_text_output_reads() -> None:
    starts = {
        "unit.to_run": "run ",
        "cluster.to_run": "run ",
        "end.stopped": "STOPPED",
        "end.interrupted": "INTERRUPTED",
    }
    assert [name for name, start in starts.items() if not MESSAGES[name].startswith(start)] == []


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("word", "hint"),
    [("--check", "check"), ("--dry-run", "check"), ("-n", "check"), ("--diff", "check --text"), ("--apply", "apply")],
)
def test_an_option_of_other_tools_gets_a_hint(word: str, hint: str) -> None:
    script = (
        f"{Renderer().get_runtime('ifupdown2').text}\nline_break='\n' again=n.sh step_names=x\nread_call apply {word}\n"
    )
    done = subprocess.run(["sh"], input=script, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout) == (64, "")
    assert done.stderr.startswith(f"Unknown option: {word}. Did you mean: sh n.sh {hint}\n")
