"""The types that mypy assumes for a target are those that validation enforces."""

from __future__ import annotations

from datetime import date
from typing import Literal, get_type_hints

import pytest

from pvegen.targets import load_builtin_target, sections, validation

PYTHON_TYPES = {
    validation.TEXT: str,
    validation.OPTION: str,
    validation.WORDS: list[str],
    validation.BOOLEAN: bool,
    validation.NUMBER: int,
    validation.DATE: date,
    validation.SERVICES: dict[str, str],
}


@pytest.mark.parametrize("section", validation.SHAPE)
def test_section_has_the_validated_keys_and_types(section: str) -> None:
    expected = {key: PYTHON_TYPES.get(kind) or Literal[kind] for key, kind in validation.SHAPE[section].items()}
    assert get_type_hints(getattr(sections, section.title())) == expected

    target = load_builtin_target("pve-9")
    assert getattr(target, section) is target.data[section]
