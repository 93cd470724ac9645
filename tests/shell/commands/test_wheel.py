"""The installed wheel builds the same scripts as the repository, without access to the repository."""

from __future__ import annotations

import importlib.util
import json
import os
import shutil
import subprocess
import sys
import tarfile
import zipfile
from pathlib import Path

import pytest
from helpers import workstation

from pvegen import __version__

pytestmark = pytest.mark.not_quick

LOCAL = "local.toml"
NETWORK_ERRORS = (
    "Connection",
    "connection",
    "No matching distribution",
    "Temporary failure",
    "timed out",
    "Max retries",
)


def _run(*words: object, cwd: Path, env: dict[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    full = {name: value for name, value in os.environ.items() if not name.startswith(("PYTHON", "PIP_"))}
    return subprocess.run(
        [*map(str, words)],
        capture_output=True,
        text=True,
        check=False,
        cwd=cwd,
        env={**full, **(env or {})},
        timeout=300,
    )


def _build_distribution(source: Path, kind: str, out: Path) -> Path:
    if importlib.util.find_spec("hatchling") is None:
        workstation.skip_or_fail_in_ci("hatchling, which builds the wheel, is not installed")
    done = _run(sys.executable, "-m", "hatchling", "build", "-t", kind, "-d", out, cwd=source)
    assert done.returncode == 0, done.stdout + done.stderr
    return next(out.iterdir())


@pytest.fixture(scope="session")
def source(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns a copy of the repository files that the package is built from."""
    place = tmp_path_factory.mktemp("source")
    for name in ("pyproject.toml", "README.md", "CHANGELOG.md", "LICENSE"):
        shutil.copy(workstation.ROOT / name, place)
    for name in ("pvegen", "snippets"):
        shutil.copytree(workstation.ROOT / name, place / name, ignore=shutil.ignore_patterns("__pycache__"))
    return place


@pytest.fixture(scope="session")
def wheel(source: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    return _build_distribution(source, "wheel", tmp_path_factory.mktemp("wheel"))


def _read_wheel(wheel: Path) -> dict[str, bytes]:
    with zipfile.ZipFile(wheel) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def test_the_wheel_contains_exactly_the_code_the_snippets_and_the_changelog(wheel: Path) -> None:
    content = _read_wheel(wheel)
    ours = {
        f"pvegen/snippets/{name}": data for name, data in workstation.read_tree(workstation.ROOT / "snippets").items()
    }
    ours |= {
        f"pvegen/{name}": data
        for name, data in workstation.read_tree(workstation.ROOT / "pvegen").items()
        if "__pycache__" not in name
    }
    ours["pvegen/CHANGELOG.md"] = (workstation.ROOT / "CHANGELOG.md").read_bytes()
    assert {name: data for name, data in content.items() if ".dist-info/" not in name} == ours
    assert wheel.name == f"pvegen-{__version__}-py3-none-any.whl"


def test_the_source_archive_builds_the_same_wheel(source: Path, wheel: Path, tmp_path: Path) -> None:
    archive = _build_distribution(source, "sdist", tmp_path / "sdist")
    with tarfile.open(archive) as file:
        file.extractall(tmp_path)
    again = _build_distribution(tmp_path / archive.name.removesuffix(".tar.gz"), "wheel", tmp_path / "wheel")
    assert _read_wheel(again) == _read_wheel(wheel)


@pytest.mark.package_index
def test_the_installed_wheel_builds_the_same_scripts_as_the_repository(wheel: Path, tmp_path: Path) -> None:
    made = _run(sys.executable, "-m", "venv", "venv", cwd=tmp_path)
    assert made.returncode == 0, made.stdout + made.stderr
    python = tmp_path / "venv" / "bin" / "python"
    done = _run(python, "-m", "pip", "install", "-q", "--disable-pip-version-check", wheel, cwd=tmp_path)
    if done.returncode and any(sign in done.stderr for sign in NETWORK_ERRORS):
        workstation.skip_or_fail_in_ci("no package index to install from")
    assert done.returncode == 0, done.stderr
    for path in workstation.EXAMPLES:
        shutil.copy(path, tmp_path)
    pvegen = tmp_path / "venv" / "bin" / "pvegen"
    env = {"HOME": str(tmp_path), "XDG_CACHE_HOME": "", "PATH": "/nonexistent"}
    # One build uses ShellCheck, which is installed with the wheel.
    for words in ([LOCAL], ["--no-lint", *(path.name for path in workstation.EXAMPLES)]):
        built = _run(pvegen, "build", *words, cwd=tmp_path, env=env)
        assert built.returncode == 0, built.stderr
    assert workstation.run_pvegen("build", "--no-lint", *workstation.EXAMPLES, "-o", tmp_path / "here").returncode == 0
    assert workstation.read_tree(tmp_path / "dist") == workstation.read_tree(tmp_path / "here")

    manifest = tmp_path / "dist/mypve/manifest.toml"
    manifest.write_text(manifest.read_text().replace(f'pvegen = "{__version__}"', 'pvegen = "0.12.0"'))
    compared = _run(pvegen, "diff", "mypve.toml", "--format", "json", cwd=tmp_path, env=env)
    assert json.loads(compared.stdout)["actions_required"][0]["version"] == "0.13.0"


@pytest.fixture(scope="session")
def installers(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns a directory with the commands uv and pipx."""
    place = tmp_path_factory.mktemp("installers")
    assert _run(sys.executable, "-m", "venv", "venv", cwd=place).returncode == 0
    pip = [place / "venv" / "bin" / "python", "-m", "pip", "install", "-q", "--disable-pip-version-check"]
    done = _run(*pip, "uv", "pipx", cwd=place)
    if done.returncode and any(sign in done.stderr for sign in NETWORK_ERRORS):
        workstation.skip_or_fail_in_ci("no package index to install from")
    assert done.returncode == 0, done.stderr
    return place / "venv" / "bin"


@pytest.fixture(scope="session")
def packages(source: Path, tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    """Returns the installation sources of pvegen: a source archive and a Git repository."""
    folder = tmp_path_factory.mktemp("repository")
    shutil.copytree(source, folder, dirs_exist_ok=True)
    git = ["git", "-c", "user.name=x", "-c", "user.email=x@example.org"]
    for words in (["init", "-q"], ["add", "."], ["commit", "-q", "-m", "x"]):
        assert _run(*git, *words, cwd=folder).returncode == 0
    archive = _build_distribution(source, "sdist", tmp_path_factory.mktemp("archive"))
    return {"archive": str(archive), "repository": f"git+file://{folder}"}


@pytest.mark.weekly
@pytest.mark.package_index
@pytest.mark.parametrize(("program", "package"), [("uv", "repository"), ("pipx", "archive")])
def test_uv_and_pipx_install_a_working_pvegen(
    program: str, package: str, installers: Path, packages: dict[str, str], tmp_path: Path
) -> None:
    """Goes from installation to built and linted scripts, outside the repository."""
    home = {
        "HOME": str(tmp_path), "UV_TOOL_DIR": str(tmp_path / "tools"), "UV_TOOL_BIN_DIR": str(tmp_path / "bin"),
        "PIPX_HOME": str(tmp_path / "pipx"), "PIPX_BIN_DIR": str(tmp_path / "bin"), "UV_PYTHON": sys.executable,
        "PIPX_DEFAULT_PYTHON": sys.executable, "XDG_CACHE_HOME": str(tmp_path / "cache"),
    }  # fmt: skip
    install = ["tool", "install", "-q"] if program == "uv" else ["install"]
    done = _run(installers / program, *install, packages[package], cwd=tmp_path, env=home)
    assert done.returncode == 0, done.stdout + done.stderr
    work = tmp_path / "work"
    work.mkdir()
    for words in (["init"], ["build", "--strict"], ["build", "--check"]):
        done = _run(tmp_path / "bin" / "pvegen", *words, cwd=work, env={**home, "PATH": "/nonexistent"})
        assert done.returncode == 0, done.stdout + done.stderr
    assert len(list((work / "dist" / "mypve").glob("pve*.sh"))) == 3


def test_the_wheel_states_its_license_and_intended_audience(wheel: Path) -> None:
    content = _read_wheel(wheel)
    metadata = next(data for name, data in content.items() if name.endswith("/METADATA")).decode().split("\n\n")[0]
    assert (
        "License-Expression: MIT" in metadata and "Classifier: Intended Audience :: System Administrators" in metadata
    )
    assert any(name.endswith("/licenses/LICENSE") and b"the pvegen authors" in data for name, data in content.items())
