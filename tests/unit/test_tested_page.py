"""docs/development/tested.md names each scenario file and contract file in one row, and no other file."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PAGE = ROOT / "docs" / "development" / "tested.md"


def read_rows(heading: str) -> list[list[str]]:
    """Returns the cells of all table rows in the section."""
    section = PAGE.read_text("utf-8").split(f"\n## {heading}\n")[1].partition("\n## ")[0]
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in section.splitlines() if line.startswith("| ")]


@pytest.mark.parametrize(("heading", "folder"), [("Features", "lab"), ("Contracts", "contracts")])
def test_the_tables_name_each_test_file(heading: str, folder: str) -> None:
    listed = [name for *_, files in read_rows(heading) for name in re.findall(r"`(test_\w+\.py)`", files)]
    paths = (ROOT / "tests" / folder).rglob("test_*.py")
    # lab-vm.md describes the tests that run inside the virtual machine.
    assert sorted(listed) == sorted(path.name for path in paths if path.parent.name != "inside")


@pytest.mark.parametrize("heading", ["Features", "Contracts"])
def test_each_row_says_where_it_has_passed(heading: str) -> None:
    assert [row for row in read_rows(heading) if len(row) != 4 or not row[1]] == []
