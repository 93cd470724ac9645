"""Every shell accepts the syntax of every built script."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers import workstation


@pytest.mark.not_quick
def test_every_script_parses(shell: tuple[str, ...], tmp_path: Path) -> None:
    shapes = {
        s.own: s
        for p in (*workstation.EXAMPLES, *workstation.FIXTURES)
        for s in workstation.render_scripts(workstation.load_view(p))
    }
    for number, script in enumerate(shapes.values()):
        path = tmp_path / f"{number}.sh"
        path.write_text(script.text)
        done = subprocess.run([*shell, "-n", path], capture_output=True, text=True, check=False)
        assert (done.returncode, done.stderr) == (0, ""), script.node
