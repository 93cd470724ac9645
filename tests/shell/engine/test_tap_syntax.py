"""TAP 14 and YAML parsers read the output of node scripts correctly, whatever text it contains."""

from __future__ import annotations

import shlex
import subprocess

import pytest
from scripts.tap import Tap, parse

from pvegen.shell.render import Renderer

pytestmark = pytest.mark.not_quick

SETUP = """
line_break='
'
call=apply call_typed=apply phase=want step=x log='' text='' quiet='' undo='' stage='' receipt_to='' receipt_file='' waits_for=''
tap='' shown=0 top=0 bad=0
"""


def run_and_parse_tap(lines: str) -> Tap:
    """Runs shell code on top of the runtime, and returns its parsed TAP output."""
    text = Renderer().get_runtime("ifupdown2").text + SETUP + "out 'TAP version 14'\n" + lines
    done = subprocess.run(["sh"], input=text, capture_output=True, text=True, check=False)
    assert done.stderr == "", done
    return parse(done.stdout)


@pytest.mark.parametrize("what", [r"a \# SKIP b", r"a # TODO b", r"C:\new", "ends in \\", r"\\# x"])
def test_a_description_is_never_parsed_as_a_tap_directive(what: str) -> None:
    tap = run_and_parse_tap(f"subtest x; point 'not ok' {shlex.quote(what)}; subtest_end x; out 1..1\n")
    (point,) = tap.failures()
    assert (point.description, point.directive) == (what, "")


@pytest.mark.parametrize(
    ("text", "read"),
    [
        ("  two blanks\nnone", "  two blanks\nnone\n"),
        ("\n  an empty line first", "\n  an empty line first\n"),
        ("one\rtwo\x1b[1m\nthree", "one?two?[1m\nthree\n"),
    ],
)
def test_diagnostic_blocks_are_valid_yaml(text: str, read: str) -> None:
    lines = f"subtest x; point 'not ok' y; detail diff {shlex.quote(text)} help z; point ok after; subtest_end x; out 1..1\n"
    (point,) = (tap := run_and_parse_tap(lines)).failures()
    assert point.yaml == {"diff": read, "help": "z\n"} and tap.find("after").ok


def test_a_refusal_bails_out_without_a_tap_plan() -> None:
    lines = "phase=need; subtest requirements; need_failed 'it is so' 'Do this.'; subtest_end requirements; refuse \"requirements not met: $bad\"\n"
    tap = run_and_parse_tap(lines)
    assert tap.plan is None and tap.bail and "requirements not met: 1" in tap.bail
