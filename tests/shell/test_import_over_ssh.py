"""`pvegen import` runs the probe through ssh, here a mock."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from helpers.import_facts_support import FACTS

from pvegen.commands.import_ import import_description
from pvegen.messages.errors import UserError


def test_import_probes_nodes_over_ssh(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "facts").write_text(FACTS)
    text = f'#!/bin/sh\ncase $*$(cat) in -M*) exit 1 ;; *root@10.0.0.11*"interfaces()"*) cat {tmp_path}/facts ;; *) echo shut >&2; exit 255 ;; esac\n'
    (tmp_path / "ssh").write_text(text)
    (tmp_path / "ssh").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    assert import_description([], ["10.0.0.11"], None, targets=None) == 0
    assert 'name = "pve1"' in capsys.readouterr().out
    with pytest.raises(UserError, match=r"cannot connect to root@10\.0\.0\.12: shut"):
        import_description([], ["10.0.0.12"], None, targets=None)
    with pytest.raises(UserError, match="not a valid SSH destination"):
        import_description([], ["-oProxyCommand=x"], None, targets=None)
