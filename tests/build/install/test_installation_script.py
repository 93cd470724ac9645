"""install_pve.sh in builds and bundles."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from helpers import workstation
from helpers.installation_support import DESCRIPTION, FINGERPRINT, KEY, build_script

from pvegen.build import build_clusters
from pvegen.bundle.contents import Bundle, read_build_folder
from pvegen.bundle.page import render_page
from pvegen.compose.installation import INSTALL
from pvegen.output import collapsed
from pvegen.tables.packages import checks


@pytest.mark.not_quick
def test_only_the_key_adds_the_script(tmp_path: Path) -> None:
    shutil.copy(KEY, tmp_path)
    folder = tmp_path / "dist/rented"
    for has_key in (True, False):
        text = DESCRIPTION if has_key else DESCRIPTION.replace("proxmox_key", "# ")
        build_clusters(
            [workstation.load_view_from_text(text, tmp_path)], folder.parent, check=False, lint=False, snippets=None
        )
        _, files = read_build_folder(folder)
        guides = (render_page(Bundle("rented", files), tmp_path / "rented.tar", b""), files["RUNBOOK.md"].decode())
        assert {INSTALL in files, (folder / INSTALL).exists(), *(INSTALL in one for one in guides)} == {has_key}
        assert (b"want_mirror_key /etc/apt/keyrings/pvegen-proxmox.asc" in files["pve1.sh"]) == has_key


@pytest.mark.not_quick
def test_the_public_repository_is_in_the_domain_of_the_key(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(checks, "PROXMOX_RELEASE_KEYS", {FINGERPRINT})
    script = build_script(DESCRIPTION.replace("http://10.0.0.9/pve", "no-subscription"))
    assert "\nURIs: http://download.example.org/debian/pve\n" in script


def test_the_git_attributes_of_releases_without_the_script_are_recognized() -> None:
    lines = collapsed.render_gitattributes(["pve1"]).splitlines(keepends=True)
    lines = [line for line in lines if b"all_nodes.sh" not in line]
    assert collapsed.is_built_gitattributes(b"".join(lines), ["pve1"])
    assert collapsed.is_built_gitattributes(b"".join(line for line in lines if INSTALL.encode() not in line), ["pve1"])
