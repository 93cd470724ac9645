"""want_setting on text."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.runtime_support import read_chapters, run_runtime

pytestmark = pytest.mark.not_quick


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("[a]\nnet.port=1\n[b] # other\nnet.port=2\n", "[a]\nnet.port=9\n[b] # other\nnet.port=2\n"),
        ("net.port=1\n[b]\nnet.port=2\n", "net.port=9\n[b]\nnet.port=2\n"),
        ("[a]\nnet.port=1\n[b]\n[a]\n net.port=2\n", "[a]\nnet.port=9\n[b]\n[a]\n"),
        ("net.port=1\n[ -e x ]\nnet.port=2\n", "net.port=9\n[ -e x ]\n"),
        ("net_port=1\n", "net_port=1\nnet.port=9\n"),
        ('net.port="9"\n', 'net.port="9"\n'),
    ],
)
def test_only_the_setting_and_its_repetitions_in_one_section_change(tmp_path: Path, before: str, after: str) -> None:
    (tmp_path / "file").write_text(before, "utf-8")
    commands = (
        f"""line_break='\n'\nwant_content() {{ printf %s "${{2%x}}"; }}\nwant_setting {tmp_path}/file net.port 9"""
    )
    assert run_runtime(read_chapters("sysconfig") + commands) == after
