"""`pvegen import` mentions a release that is newer than the tested ones."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.import_facts_support import FACTS

from pvegen.commands.import_ import import_description
from pvegen.probe import import_message

NOTE = import_message("untested_release", nodes="pve1", release="9.4", tested="9.3")


@pytest.mark.parametrize(("version", "is_mentioned"), [("9.0.10", False), ("9.3.1", False), ("9.4.1", True)])
def test_only_a_newer_minor_release_is_mentioned_and_not_in_the_description(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], version: str, is_mentioned: bool
) -> None:
    facts = tmp_path / "pve1.facts"
    facts.write_text(FACTS.replace("9.0.10", version))
    assert import_description([facts], [], None, targets=None) == 0
    printed = capsys.readouterr()
    assert printed.err.splitlines() == [NOTE] * is_mentioned
    assert NOTE not in printed.out

    assert import_description([facts], [], tmp_path / "cluster.toml", targets=None) == 0
    assert (NOTE in capsys.readouterr().out) == is_mentioned
