"""What a run has said, and how much of it people have seen, is known to what says it, and changed by nothing else."""

from __future__ import annotations

import re

from helpers import workstation

KEPT = "tap|shown|top|bad|points|points_bad|points_todo|subtest"
SNIPPETS = workstation.ROOT / "snippets"


def test_no_other_function_has_its_variables() -> None:
    """A certificate in $shown once had people read the whole run again."""
    found = []
    for path in sorted(SNIPPETS.rglob("*.sh")):
        name = path.relative_to(SNIPPETS).as_posix()
        if name.startswith("runtime/inspect/1"):
            continue
        text = re.sub(r"\{\{.*?\}\}", "", path.read_text("utf-8"), flags=re.DOTALL)
        found += [
            f"{name}: {line.strip()}" for line in text.splitlines() if re.search(rf"(?:^|[\s;])(?:{KEPT})=", line)
        ]
    assert found == []
