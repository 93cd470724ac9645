"""A refused run recognizes the pending changes that take access away."""

from __future__ import annotations

import pytest
from helpers.runtime_support import mock_output, run_runtime


@pytest.mark.parametrize(
    ("key", "wider", "narrower"),
    [
        ("enable", "1", "0"),
        ("privsep", "0", "1"),
        ("expire", "0", "1000"),
        ("expire", "1000", "999"),
        ("groups", "admins", ""),
        ("privs", "VM.Audit,VM.Console", "VM.Audit"),
    ],
)
def test_only_a_change_that_restricts_is_a_revocation(key: str, wider: str, narrower: str) -> None:
    def is_revocation(old: str, new: str) -> bool:
        tap = f"# Subtest: access\n      diff: |2\n        -{key}={old}\n        +{key}={new}\n"
        return "found" in run_runtime(mock_output("check", tap) + "check | find_revocation && echo found")

    assert is_revocation(wider, narrower) and not is_revocation(narrower, wider)
