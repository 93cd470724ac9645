"""Tests the reader of TAP against the functions of the runtime that write it."""

from __future__ import annotations

import random
import shlex

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import run_library
from helpers.runtime_support import run_runtime

SETUP = "line_break='\n' log='' tap='' text='' quiet='' stage='' subtest='' top=0 bad=0 changes_left=0\n"
TEXTS = ["plain", "a # TODO b", "c # SKIP d", "not ok 1 - x", "# Subtest: y", "back\\slash", "Bail out! z", "help: |2"]
PRINT_RECORDS = r"""awk -v OFS='|' "$awk_tap"'
    TapKind == "point" { print TapStep, TapIsOk, TapText, TapDirective, TapReason, TapId }
    TapKind == "detail" { print TapKey, TapText }
    TapKind ~ /^(version|summary|plan|remark|bail)$/ { print TapKind, TapText }'"""


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_the_reader_finds_what_the_runtime_wrote_whatever_the_texts_are(awk: str) -> None:
    dice, commands, records = random.Random(awk), ["out 'TAP version 14'"], ["version|14"]
    for step in ("one", "two"):
        commands.append(f"subtest {step} Title")
        for number, text in enumerate(dice.sample(TEXTS, len(TEXTS))):
            word, escaped = shlex.quote(text), text.replace("\\", "\\\\").replace("#", "\\#")
            command, *more = dice.choice(
                [
                    (f"same {word}", f"{step}|1|{escaped}|||"),
                    (f"point ok {word} 'SKIP why'", f"{step}|1|{escaped}|SKIP|why|"),
                    (f"point 'not ok' {word} 'TODO by hand: '{word}", f"{step}|0|{escaped}|TODO|by hand: {text}|"),
                    (
                        f"failed --fault k{number} {word} found {word}",
                        f"{step}|0|{escaped}|||k{number}",
                        f"found|{text}",
                    ),
                ]
            )
            commands += [command, f"note {word}"]
            records += more
        records.append(f"summary|{step}: Title")
    commands += ["subtest_end", "remark end", "out 1..2", "out 'Bail out! why'"]
    tap = run_runtime(SETUP + "\n".join(commands), "none")
    assert run_library(PRINT_RECORDS, tap, awk=awk) == [*records, "remark|end", "plan|2", "bail|why"]
