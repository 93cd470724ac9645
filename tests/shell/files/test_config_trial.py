"""sshd and sudo test their files as they will be after the step, which includes the undo of deleted entries."""

from __future__ import annotations

from base64 import b64encode
from pathlib import Path

import pytest
from helpers.file_cases import CREATED, EDITED, FILE, WRITTEN, check_file_case
from helpers.shell_cases import Case

pytestmark = pytest.mark.not_quick

LIST = "print_new() { echo new; }; list_step_candidates /etc/s /etc/second print_new"


def match_candidates(*candidates: tuple[str, bytes | None]) -> str:
    """Returns the pattern of the whole output. None is the content of a file that is removed."""
    lines = [rf"{path}\|{'-' if content is None else b64encode(content).decode()}\n" for path, content in candidates]
    return rf"\A{''.join(lines)}\Z"


NEW = ("/etc/second", b"new\n")
CASES = {
    "replaced file": Case(LIST, given=WRITTEN, prints=match_candidates((FILE, b"old\n"), NEW)),
    "created file": Case(LIST, given=CREATED, prints=match_candidates((FILE, None), NEW)),
    "manually edited file": Case(LIST, given=EDITED, prints=match_candidates(NEW)),
}


@pytest.mark.parametrize("case", CASES.values(), ids=CASES)
def test_the_preview_undoes_the_files_that_the_step_will_undo(tmp_path: Path, case: Case) -> None:
    check_file_case(tmp_path, case)
