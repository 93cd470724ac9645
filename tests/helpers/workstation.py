"""Creates test descriptions and builds them, either in this process or with the pvegen command."""

from __future__ import annotations

import atexit
import io
import os
import subprocess
import sys
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, NoReturn

import pytest

from helpers import preloaded_cli
from pvegen import __version__, targets
from pvegen.build import build_clusters
from pvegen.compose import plan_node_scripts
from pvegen.describe import load as description
from pvegen.describe.derivation.views import View
from pvegen.shell.render import Renderer
from pvegen.shell.rendered_script import RenderedScript

CommandResult = subprocess.CompletedProcess[str]
ROOT = Path(__file__).resolve().parents[2]
HOMELAB = ROOT / "examples" / "homelab.toml"
EXAMPLES = sorted({*(ROOT / "examples").glob("*.toml")} - {HOMELAB})
"""The examples that consist of one file, so that tests can copy them."""
FIXTURES = sorted((ROOT / "tests" / "fixtures" / "descriptions").glob("*.toml"))
DIST = ROOT / "dist"

SMALL_TEMPLATE = """\
format = 3
[cluster]
name = "{name}"
target = "{target}"
domain = "example.org"
[network]
gateway = "10.0.0.254"
nic = "eth0"
"""
WITHOUT_NIC = """\
format = 3
cluster = { name = "small", target = "pve-9", domain = "example.org" }
network = { nameservers = ["10.0.0.53"], extra_hosts = ["10.0.0.9 nas"] }
time = { servers = ["10.0.0.5"], disable_other_servers = true }
node = [{ name = "pve1", address = "10.0.0.1/24" }]
"""


def describe_small_cluster(
    name: str = "small", target: str = "alt-p11", nodes: Sequence[str] = ("pve1", "pve2", "pve3")
) -> str:
    """Returns a description of a few identically configured nodes."""
    tables = [f'[[node]]\nname = "{node}"\naddress = "10.0.0.{i}/24"\n' for i, node in enumerate(nodes, 1)]
    return SMALL_TEMPLATE.format(name=name, target=target) + "".join(tables)


@cache
def build_examples() -> Path:
    """Builds all examples once per process, and returns the output folder. Tests must not modify it."""
    folder = TemporaryDirectory()
    atexit.register(folder.cleanup)
    views = [load_view(path) for path in EXAMPLES]
    build_clusters(views, Path(folder.name), check=False, lint=False, snippets=None, stream=io.StringIO())
    return Path(folder.name)


def list_example_scripts() -> list[Path]:
    """Returns the node scripts of all examples."""
    return [path.parents[1] / f"{path.stem}.sh" for path in sorted(build_examples().glob("*/parts/*.list"))]


def skip_or_fail_in_ci(what: str) -> NoReturn:
    """Skips the test because a requirement is missing. Fails it instead if the variable CI is "true"."""
    if os.environ.get("CI") == "true":
        pytest.fail(f"this test must run here: {what}", pytrace=False)
    pytest.skip(what)


def load_view(path: Path) -> View:
    """Loads a description that must have no errors, and returns it with all derived settings."""
    loaded = description.load_description(path)
    assert loaded.view is not None, [diagnostic.code for diagnostic in loaded.diagnostics]
    return loaded.view


def load_view_from_text(text: str, folder: Path) -> View:
    """Writes the description to a file in the folder, and loads it with all derived settings."""
    path = folder / "description.toml"
    path.write_text(text, "utf-8")
    return load_view(path)


@cache
def get_renderer() -> Renderer:
    """Returns the renderer that all tests share, so that each snippet is read only once."""
    return Renderer()


def render_scripts(one: View, by: Renderer | Path | None = None) -> list[RenderedScript]:
    """Returns all node scripts of a description. `by` is another renderer, or a folder of custom snippets."""
    chosen = by if isinstance(by, Renderer) else Renderer(by) if by else get_renderer()
    return [
        chosen.render_script(script)
        for script in plan_node_scripts(one, targets.load_builtin_target(one.description.cluster.target))
    ]


@cache
def _build_files(text: str) -> dict[str, bytes]:
    """Runs `pvegen build` on a description, and returns all files including the description."""
    with TemporaryDirectory() as folder:
        Path(folder, "cluster.toml").write_text(text, "utf-8")
        assert run_pvegen("build", "--no-lint", cwd=folder).returncode == 0
        return read_tree(Path(folder))


def write_build(text: str, folder: Path) -> Path:
    """Writes a description and its build to the folder, and returns the folder."""
    for name, content in _build_files(text).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    return folder


def run_pvegen(*arguments: object, env: Mapping[str, str] | None = None, **options: Any) -> CommandResult:
    """Runs the pvegen command. A non-zero exit status does not raise an exception."""
    full = {**os.environ, "PYTHONPATH": str(ROOT), **(env or {})}
    if preloaded_cli.is_usable(full, options):
        return preloaded_cli.run_pvegen([*map(str, arguments)], full, **options)
    return _run([sys.executable, "-m", "pvegen", *map(str, arguments)], env, options)


def run_python(code: str, *arguments: object, env: Mapping[str, str] | None = None, **options: Any) -> CommandResult:
    """Runs Python code in a separate process."""
    return _run([sys.executable, "-c", code, *map(str, arguments)], env, options)


def _run(words: list[str], env: Mapping[str, str] | None, options: Mapping[str, Any]) -> CommandResult:
    full = {**os.environ, "PYTHONPATH": str(ROOT), **(env or {})}
    return subprocess.run(words, capture_output=True, text=True, check=False, env=full, timeout=300, **options)


def read_tree(folder: Path) -> dict[str, bytes]:
    """Returns the content of every file below a folder, by relative path."""
    return {str(path.relative_to(folder)): path.read_bytes() for path in sorted(folder.rglob("*")) if path.is_file()}


def replace_version(script: bytes, version: str) -> bytes:
    """Returns the script with its version markers replaced, as if another pvegen version had built it."""
    found = script.replace(f"\n# RUNTIME {__version__} ".encode(), f"\n# RUNTIME {version} ".encode())
    found = found.replace(f" 'pvegen {__version__}' ".encode(), f" 'pvegen {version}' ".encode())
    assert found.count(version.encode()) >= 2
    return found
