"""Helpers that test_killed.py shares with other tests."""

from __future__ import annotations

from typing import Any

import pytest

from . import sample
from .table import ROWS


def list_cell_params(*rows: str) -> list[Any]:
    """Returns the parameters (row, column, part) for every cell of these rows."""
    return [
        pytest.param(row, column, part, id=f"{row.split(',')[0]}-{column}-{part}".replace(" ", "_"))
        for row in rows
        for column in ROWS[row]
        for part in range(sample.PARTS)
    ]
