"""`make lab` builds its scripts from a description with source files."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from lab.service import load_description_file
from scripts import support


@pytest.mark.slow
def test_source_files_are_read_beside_the_description_and_again_for_each_install(tmp_path: Path) -> None:
    file = tmp_path / "cluster.toml"
    table = '[[file]]\npath = "/etc/motd"\nsource = "motd"\n'
    file.write_text(workstation.describe_small_cluster(target="pve-9", nodes=["pve1"]) + table)
    try:
        for greeting in ("Welcome to the lab", "Welcome back"):
            (tmp_path / "motd").write_text(f"{greeting}\n")
            assert greeting in support.build(load_description_file(file))["pve1"]
    finally:
        support.use_source_folder(None)
