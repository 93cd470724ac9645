"""Which earlier changes the search for a revert must load."""

import pytest

from pvegen.comparison.undone_changes import list_settings, may_be_undone

ANNA, BORIS, CARL = (f'[[user]]\nname = "{name}"\ngroups = ["admins"]\n' for name in ("anna", "boris", "carl"))
HISTORIES = {
    "a value returns": ("a = 1", "a = 2", "a=1  # again", True),
    "a third value": ("a = 1", "a = 2", "a = 3", False),
    "a change that stays": ("a = 1", "a = 2", "a = 2\nb = 1", False),
    "an added key is deleted": ("", "[t]\na = 2", "", True),
    "an added key gets what may be its default": ("", "a = 2", "a = 1", True),
    "a changed key is deleted, and may have had its default": ("a = 1", "a = 2", "", True),
    "a deleted entry returns": (ANNA + BORIS, ANNA, BORIS + ANNA, True),
    "an added entry is deleted": (ANNA, ANNA + BORIS, ANNA, True),
    "another entry is deleted": (ANNA, ANNA + BORIS, BORIS + CARL, False),
    "only the order has changed": (ANNA + BORIS, BORIS + ANNA, CARL, True),
    "invalid text returns": ("[", "[[", "[", True),
}


@pytest.mark.parametrize(("earlier", "later", "present", "expected"), HISTORIES.values(), ids=HISTORIES)
def test_only_a_change_that_may_be_undone_is_selected(earlier: str, later: str, present: str, expected: bool) -> None:
    versions = [list_settings([("cluster.toml", f"format = 3\n{text}".encode())]) for text in (earlier, later, present)]
    assert may_be_undone(*versions) is expected


def test_a_value_that_returns_in_another_file_is_selected() -> None:
    earlier, later = (list_settings([("cluster.toml", text), ("common.toml", None)]) for text in (b"a = 1", b"a = 2"))
    assert may_be_undone(earlier, later, list_settings([("cluster.toml", b"b = 1"), ("common.toml", b"a = 1")]))
