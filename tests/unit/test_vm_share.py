"""No tier boots the lab's virtual machine, so this checks on the host that its tests can be imported there."""

from __future__ import annotations

import importlib.util
import os
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest
from lab.vm import share

# The virtual machine has only pytest and its dependencies. In particular, it lacks pvegen.
INSTALLED_MODULES = ("pytest", "_pytest", "py", "iniconfig", "packaging", "pluggy", "pygments")


def link_installed_modules(folder: Path) -> None:
    for name in INSTALLED_MODULES:
        spec = importlib.util.find_spec(name)
        assert spec is not None, name
        file = Path(str(spec.origin))
        source = file.parent if file.name == "__init__.py" else file
        (folder / source.name).symlink_to(source)


@pytest.mark.slow
def test_archive_has_all_modules_that_the_tests_import(tmp_path: Path) -> None:
    with tarfile.open(tmp_path / "share.tar", "w") as archive:
        share.add_test_sources(archive)
    subprocess.run(["tar", "-xf", "share.tar"], cwd=tmp_path, check=True)
    link_installed_modules(tmp_path / "tests")

    result = subprocess.run(
        [sys.executable, "-S", "-m", "pytest", "--collect-only", "-q", "tests/lab/inside"],
        cwd=tmp_path,
        env={"PATH": os.environ["PATH"], "PVEGEN_IN_VM": "1", "PYTHONPATH": str(tmp_path / "tests")},
        capture_output=True,
        text=True,
        check=False,
    )

    assert result.returncode == 0, result.stdout + result.stderr
