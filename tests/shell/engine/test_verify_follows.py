"""With --verify-follows, apply leaves the slow tests of an unchanged step to verify."""

import pytest
from helpers.runtime_support import read_chapters, run_runtime


@pytest.mark.parametrize(
    ("arguments", "changes", "steps", "tested"),
    [
        ("apply --verify-follows", 3, "storage", ""),
        ("apply --verify-follows", 3, "storage downloads", "storages"),
        ("apply --verify-follows", 3, "storage copy", "storages"),
        ("apply --verify-follows", 4, "storage", "storages rules"),
        ("apply", 3, "storage", "storages rules"),
        ("verify --verify-follows", 3, "storage", "storages rules"),
    ],
)
def test_storages_and_rules_are_tested_unless_verify_would_repeat_it(
    arguments: str, changes: int, steps: str, tested: str
) -> None:
    commands = f"""
        storages_are_active() {{ echo storages; }}
        report_loaded_rules() {{ echo rules; exit; }}
        await_ceph_storage() {{ :; }}
        read_call {arguments}
        node=pve1 maker=pve1 phase=want changes_of_earlier_steps=3 changes={changes} step_names='{steps}'
        expect_storages data
        report_enabled_firewall
    """
    output = run_runtime(read_chapters("storages", "storage-health", "firewall") + commands)
    assert output.split() == tested.split()
