"""A node unpacks and verifies a bundle with its standard tools."""

from __future__ import annotations

import hashlib
import io
import subprocess
from pathlib import Path

import pytest
from helpers import workstation
from helpers.library_support import write_files

from pvegen import build
from pvegen.bundle import archive
from pvegen.bundle.contents import create_bundle_from_folder
from pvegen.runbook.bundle_commands import MEDIUM, list_unpack_commands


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


@pytest.mark.not_quick
@pytest.mark.parametrize("old_scripts", [["pve1.sh"], ["pve1.sh", "small/pve1.sh"]], ids=["copy", "copy and folder"])
def test_after_a_mistyped_checksum_the_printed_lines_find_no_old_script(
    tar: bytes, tmp_path: Path, old_scripts: list[str]
) -> None:
    def type_lines(checksum: str, last_line: str) -> subprocess.CompletedProcess[str]:
        lines = "\n".join([*list_unpack_commands("small", checksum=checksum), last_line]).replace(MEDIUM, ".")
        return subprocess.run(["sh", "-c", lines], cwd=tmp_path, capture_output=True, text=True, check=False)

    (tmp_path / "small.tar").write_bytes(tar)
    write_files(tmp_path, dict.fromkeys(old_scripts, "echo old\n"))
    for last_line in ("sh pve1.sh steps", "cd ..; sh small/pve1.sh steps"):
        mistyped = type_lines("0" * 32, last_line)
        assert mistyped.returncode != 0 and mistyped.stdout == ""
    correct = type_lines(hashlib.sha256(tar).hexdigest(), "sh pve1.sh steps")
    assert correct.returncode == 0 and correct.stderr == "" and "host" in correct.stdout
    assert [path.read_text() for path in tmp_path.rglob("pve1.sh")].count("echo old\n") == len(old_scripts)
