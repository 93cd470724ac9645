"""Only the output functions may assign the variables that track what a run has recorded and displayed."""

from __future__ import annotations

import re

import pytest
from helpers import workstation

OUTPUT_VARIABLES = "tap|shown|top|bad|points|points_bad|points_todo|subtest"
OUTPUT_FILES = ("engine/output/", "engine/main.", "engine/arguments.", "engine/exit.", "engine/builds.")
SNIPPETS = workstation.ROOT / "snippets"


@pytest.mark.not_quick
def test_only_the_output_functions_assign_the_output_variables() -> None:
    """A function once stored a certificate in $shown, which made the script print all of its output again."""
    found = []
    for path in sorted(SNIPPETS.rglob("*.sh")):
        name = path.relative_to(SNIPPETS).as_posix()
        if name.startswith(OUTPUT_FILES):
            continue
        text = re.sub(r"\{\{.*?\}\}", "", path.read_text("utf-8"), flags=re.DOTALL)
        found += [
            f"{name}: {line.strip()}"
            for line in text.splitlines()
            if re.search(rf"(?:^|[\s;])(?:{OUTPUT_VARIABLES})=", line)
        ]
    assert found == []
