"""The receipt names an object that only waits for a node to join, so that the workstation applies again."""

from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("missing", "is_named"), [("node/pve2", True), ("guest/100", False), ("node/pve2 guest/100", False), ("", False)]
)
def test_the_receipt_names_an_object_that_waits_only_for_a_join(tmp_path: Path, missing: str, is_named: bool) -> None:
    shell = ShellRunner(tmp_path)
    shell.mock("uname")
    result = shell.run(f"""
        prerequisite_exists() {{ ! is_word "$1" '{missing}'; }}
        object_exists() {{ false; }}
        defer_thing() {{ :; }}
        want_after_ha_groups() {{ :; }}
        want_after 'guest/100 node/pve2' replication.cfg/100-0 create change
        receipt_began=0; receipt_lines 130""")
    assert ("unjoined replication.cfg/100-0" in result.stdout.splitlines()) == is_named, result.output
