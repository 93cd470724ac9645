"""A script computes the checksum of a described content, so that git gets none."""

from __future__ import annotations

import hashlib

import pytest
from helpers.runtime_support import read_chapters, run_runtime


@pytest.mark.parametrize(("printer", "is_accepted"), [("echo text", True), ("echo text; false", False)])
def test_the_output_of_a_failed_function_does_not_count_as_the_content(printer: str, is_accepted: bool) -> None:
    commands = f"""{read_chapters("host-files")}
        print_content() {{ {printer}; }}
        is_host_file_to_write() {{ printf %s "$3" && false; }}
        want_host_file /etc/a print_content
    """
    assert (run_runtime(commands) == hashlib.sha256(b"text\n").hexdigest()) == is_accepted
