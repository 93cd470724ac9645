"""Tests that a site's custom files are read in any encoding that common editors save."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from helpers import workstation


@pytest.mark.not_quick
@pytest.mark.parametrize(
    "saved",
    [
        lambda text: b"\xef\xbb\xbf" + text.encode(),
        lambda text: text.replace("\n", "\r\n").encode(),
        lambda text: text.replace("\n", "\r\n").encode("utf-16"),
    ],
    ids=["byte order mark", "CR LF", "PowerShell"],
)
def test_the_encoding_of_a_custom_snippet_does_not_affect_the_scripts(
    saved: Callable[[str], bytes], tmp_path: Path
) -> None:
    """The scripts equal those built from a plain UTF-8 file, and have Unix line endings."""
    text = (
        (workstation.ROOT / "snippets/node/time/time.step.sh")
        .read_text("utf-8")
        .replace("step_time() {", "step_time() {\n    : ours")
    )
    one, scripts = (
        workstation.load_view_from_text(
            workstation.describe_small_cluster().replace("domain =", 'timezone = "UTC"\ndomain ='), tmp_path
        ),
        [],
    )
    for name, data in {"clean": text.encode(), "saved": saved(text)}.items():
        site = tmp_path / name / "steps"
        site.mkdir(parents=True)
        (site / "time.sh").write_bytes(data)
        scripts.append([script.text for script in workstation.render_scripts(one, tmp_path / name)])
    assert scripts[0] == scripts[1]
    assert ": ours" in scripts[0][0] and "\r" not in scripts[0][0]
