"""The check digit of a sealed file's key: Python makes it, and all_nodes.sh tests it."""

from __future__ import annotations

import re
import shlex
import subprocess
from collections.abc import Iterable

import pytest
from helpers.all_nodes_support import render_functions
from helpers.awk_support import AWKS, get_awk_command
from hypothesis import given, settings
from hypothesis import strategies as st

from pvegen.bundle.sealed import KEY_ALPHABET, append_check_digit, create_key, format_key

KEYS = st.text(KEY_ALPHABET, min_size=24, max_size=24).map(append_check_digit)
POSITIONS = st.integers(0, 24)


def list_accepted(entries: Iterable[str], awk: str = AWKS[0]) -> list[str]:
    """Returns the normalized form of each entry that the console accepts."""
    function = re.search(r"^normalize_sealing_key\(\) \{$.*?^\}$", render_functions(), re.MULTILINE | re.DOTALL)
    assert function
    script = f'awk() {{ command {shlex.join(get_awk_command(awk))} "$@"; }}\n{function[0]}\n'
    script += "".join(f"key=$(echo {shlex.quote(entry)} | normalize_sealing_key) && echo $key\n" for entry in entries)
    return subprocess.run(["sh"], input=script, capture_output=True, text=True, check=False).stdout.splitlines()


@pytest.mark.not_quick
@settings(max_examples=60, deadline=None)
@given(KEYS, POSITIONS, POSITIONS, st.sampled_from(f"{KEY_ALPHABET}01ILO_"))
def test_a_wrong_swapped_missing_or_extra_character_is_detected(key: str, first: int, second: int, typo: str) -> None:
    swapped = list(key)
    swapped[first], swapped[second] = key[second], key[first]
    before, after = key[:first], key[first + 1 :]
    entries = {key, "".join(swapped), before + typo + after, before + after, before + typo + key[first:]}
    assert list_accepted(entries) == [key]


@pytest.mark.parametrize("awk", AWKS)
def test_letter_case_and_separators_do_not_matter(awk: str) -> None:
    key = create_key()
    shown = format_key(key)
    assert re.fullmatch(r"(\w{5}-){4}\w{5}", shown)
    assert list_accepted([shown, shown.lower(), f" {shown.replace('-', ' ').title()}\r"], awk) == [key] * 3
