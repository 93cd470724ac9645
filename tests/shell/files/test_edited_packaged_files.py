"""The undo of a packaged file that somebody has edited since. test_packaged_files.py has the real dpkg."""

from pathlib import Path

import pytest
from helpers.runtime_support import run_runtime

EDITED_FILE = """
    step=files phase=want state_dir=/nonexistent packaged_command='apt-get install --reinstall example'
    is_managed_by_dpkg() { true; }
    read_dpkg_file() { file_package=example; }
    is_original_outdated() { true; }
    has_packaged_content() { false; }
    is_ours() { false; }
    leave_to_people() { echo "${2%%|*}"; }
"""


@pytest.mark.parametrize(("overwrite", "expected"), [("", "edited"), ("yes", "packaged.outdated")])
def test_overwrite_does_not_restore_an_outdated_original(tmp_path: Path, overwrite: str, expected: str) -> None:
    (tmp_path / "file").touch()
    commands = f"overwrite={overwrite}; undo_packaged_file {tmp_path}/file || echo edited"
    assert run_runtime(EDITED_FILE + commands).split() == [expected]
