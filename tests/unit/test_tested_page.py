"""docs/development/tested.md has a row for each scenario file and contract file, and for no other file."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]


@pytest.mark.parametrize(
    ("heading", "pattern"), [("Scenarios", "lab/test_*.py"), ("Contracts", "contracts/*/test_*.py")]
)
def test_the_table_names_each_test_file(heading: str, pattern: str) -> None:
    page = (ROOT / "docs" / "development" / "tested.md").read_text("utf-8")
    section = page.split(f"\n## {heading}\n")[1].partition("\n## ")[0]
    listed = re.findall(r"(?m)^\| `(test_\w+\.py)` \|", section)
    assert sorted(listed) == sorted(path.name for path in (ROOT / "tests").glob(pattern))
