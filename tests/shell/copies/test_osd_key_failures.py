"""A key that may be incomplete is never recorded as saved, because pruning would then remove its last good copy."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.outcome_tables import printing, succeeding
from helpers.shell_cases import STORE, Case
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

COLLECT = "collect_osd_keys /run/work new.copy && cat /run/work/keys /run/work/record"
# Ceph has one encrypted OSD, and provides no key. The record names an earlier copy that has it.
SETUP = (
    "copy_folder=/mnt/copies\n"
    + printing("list_osd_map", "osd 1 up in started u-1")
    + succeeding("list_osd_keys")
    + printing("print_copied_osd_keys", "u-1 KEY")
)
CASES = {
    "Ceph's answer breaks off": Case(
        f"list_osd_keys() {{ echo u-1 K; false; }}; {COLLECT}", prints=r"\Au-1 KEY\nu-1 new.copy\n\Z"
    ),
    "earlier copy breaks off": Case(
        f"print_copied_osd_keys() {{ echo u-1 K; false; }}; {COLLECT}",
        prints=r"\Au-1 old.copy\n\Z",
    ),
    "key cannot be written": Case(COLLECT, 1, fails="cat */missing-keys"),
}


@pytest.mark.parametrize("case", CASES.values(), ids=CASES)
def test_only_a_complete_key_is_recorded(tmp_path: Path, case: Case) -> None:
    shell = ShellRunner(tmp_path)
    shell.write(f"{STORE}/copy/osds", "u-1 old.copy\n")
    shell.get_path("/run/work").mkdir()
    case.check(shell, SETUP)
