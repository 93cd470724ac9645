"""A node unpacks and verifies a bundle with its standard tools."""

from __future__ import annotations

import io
import subprocess
from pathlib import Path

import pytest
from helpers import workstation

from pvegen import build
from pvegen.bundle import archive
from pvegen.bundle.contents import create_bundle_from_folder


@pytest.fixture(scope="module")
def build_folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns the output folder of a build."""
    place = tmp_path_factory.mktemp("built")
    view = workstation.load_view_from_text(workstation.describe_small_cluster(), place)
    build.build_clusters([view], place / "dist", check=False, lint=False, snippets=None, stream=io.StringIO())
    return place / "dist" / "small"


@pytest.fixture(scope="module")
def tar(build_folder: Path) -> bytes:
    return archive.pack_tar(create_bundle_from_folder(build_folder))


@pytest.mark.not_quick
def test_tar_and_sha256sum_unpack_and_verify_a_bundle(tar: bytes, tmp_path: Path) -> None:
    (tmp_path / "small.tar").write_bytes(tar)
    line = "tar -xf small.tar && cd small && sha256sum -c SHA256SUMS && sh pve1.sh steps"
    done = subprocess.run(["sh", "-c", line], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 0 and done.stderr == "", done.stderr
    assert done.stdout.count(": OK") == len(archive.unpack_tar("small.tar", tar).files) - 1
