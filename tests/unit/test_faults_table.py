"""The fault table: it is collected from test results, written between its markers, and compared at the end."""

from __future__ import annotations

from faults import sample, table
from faults.table import BEGIN, COLUMNS, END, ROWS, Cell, Collector


def build_complete_cells() -> dict[tuple[str, str], Cell]:
    return {(row, column): Cell(7, set(range(sample.PARTS))) for row, columns in ROWS.items() for column in columns}


def test_table_is_complete_only_with_results_from_all_parts() -> None:
    collector = Collector()
    assert not collector.is_complete()
    collector.cells.update(build_complete_cells())
    assert collector.is_complete()
    collector.cells[next(iter(ROWS)), COLUMNS[0]].seen.discard(0)
    assert not collector.is_complete()


def test_writing_the_table_preserves_the_rest_of_the_page() -> None:
    page = f"# Safety\n\nbefore\n\n{BEGIN}\nold\n{END}\n\nafter\n"
    assert table.insert_table(page, "new\n") == page.replace("old", "new")
    made = table.insert_table("# Safety\n\nbefore\n", "new\n")
    assert made.startswith("# Safety\n\nbefore\n\n## Faults") and made.endswith(f"{BEGIN}\nnew\n{END}\n")


def test_sample_is_evenly_spread_and_deterministic() -> None:
    points = list(range(100))
    picked = sample.pick(points, 10, "x")
    if not sample.EVERY:
        assert [point // 10 for point in picked] == list(range(10))
    assert picked == sample.pick(points, 10, "x")
    assert sorted(point for part in range(sample.PARTS) for point in sample.select_part(points, part)) == points
    assert sample.pick(points[:5], 10) == points[:5]


def test_named_sample_covers_every_group_and_is_stable_when_a_point_is_removed() -> None:
    groups = {"a": list(range(100)), "b": list(range(60))}
    picked = sample.pick_named(groups, 5, "x")
    if sample.EVERY:
        assert len(picked) == 160
        return
    assert [name for name, _ in picked] == ["a"] * 2 + ["b"] * 3
    assert picked == sample.pick_named(groups, 5, "x")
    chosen = {point for name, point in picked if name == "a"}
    others = [point for point in range(100) if point not in chosen]
    for gone in others[:20]:
        fewer = {**groups, "a": [point for point in range(100) if point != gone]}
        assert sorted(sample.pick_named(fewer, 5, "x")) == sorted(picked)
