"""A changed list is shown by its added and removed items."""

from __future__ import annotations

import pytest
from helpers.account_support import make_key

from pvegen.comparison.list_changes import ListChange, find_list_change
from pvegen.tables.accounts.model import compute_fingerprint


@pytest.mark.parametrize(
    ("key", "old", "new", "expected"),
    [
        ("packages.install", "a b c", "d c a", ListChange(["b"], ["d"], [])),
        ("packages.install", "a b", "b a", ListChange([], [], [])),
        ("network.nameservers", "a b", "b c", ListChange(["a"], ["c"], [])),
        ("network.nameservers", "a b", "c a b", ListChange([], ["c"], ["c", "a", "b"])),
        ("time.servers", "a b", "b a", ListChange([], [], ["b", "a"])),
        ("file[/etc/a].run", "postmap a", "postmap b", None),
    ],
)
def test_the_order_is_shown_unless_it_is_known_to_mean_nothing(
    key: str, old: str, new: str, expected: ListChange | None
) -> None:
    assert find_list_change(key, old.split(), new.split()) == expected


def test_a_key_is_shown_by_its_options_fingerprint_and_comment() -> None:
    kept, key = make_key("anna"), make_key("ben")
    label = f"{compute_fingerprint(key)} {key.split()[-1]}"
    change = find_list_change("ssh.root_keys", [key, kept], [kept, f'from="10.0.0.1" {key}'])
    assert change == ListChange([label], [f'from="10.0.0.1" {label}'], [])
