"""Builds for tests: in this process, or by the command; and descriptions to build."""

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
from pvegen.describe import load as description
from pvegen.describe.derivation.views import View
from pvegen.plan import plan_node_scripts
from pvegen.shell.render import RenderedScript, Renderer

Done = subprocess.CompletedProcess[str]
ROOT = Path(__file__).resolve().parents[2]
EXAMPLES = sorted((ROOT / "examples").glob("*.toml"))
FIXTURES = sorted((ROOT / "tests" / "fixtures" / "descriptions").glob("*.toml"))
DIST = ROOT / "dist"
COMMITTED_EXAMPLES = [ROOT / "examples" / name for name in ("mypve.toml", "office.toml")]
"""The examples whose builds are committed in dist/."""

SMALL = """\
format = 1
[cluster]
name = "{name}"
target = "{target}"
domain = "example.org"
[network]
gateway = "10.0.0.254"
nic = "eth0"
"""


def small(name: str = "small", target: str = "alt-p11", nodes: Sequence[str] = ("pve1", "pve2", "pve3")) -> str:
    """A description of a few nodes that are all alike."""
    tables = [f'[[node]]\nname = "{node}"\naddress = "10.0.0.{i}/24"\n' for i, node in enumerate(nodes, 1)]
    return SMALL.format(name=name, target=target) + "".join(tables)


@cache
def build_examples() -> Path:
    """Builds all examples once per process, and returns the output folder. Tests must not modify it."""
    folder = TemporaryDirectory()
    atexit.register(folder.cleanup)
    views = [view(path) for path in EXAMPLES]
    build_clusters(views, Path(folder.name), check=False, lint=False, snippets=None, stream=io.StringIO())
    return Path(folder.name)


def scripts_of_nodes() -> list[Path]:
    """Returns the node scripts of all examples."""
    return [path.parents[1] / f"{path.stem}.sh" for path in sorted(build_examples().glob("*/parts/*.list"))]


def absent(what: str) -> NoReturn:
    """Skip for want of something; where CI is "true" that is a failure instead."""
    if os.environ.get("CI") == "true":
        pytest.fail(f"this test must run here: {what}", pytrace=False)
    pytest.skip(what)


def view(path: Path) -> View:
    """A description that has no mistake, with all that is derived."""
    loaded = description.load_description(path)
    assert loaded.view is not None, [mistake.code for mistake in loaded.mistakes]
    return loaded.view


def view_of(text: str, folder: Path) -> View:
    """The same, from its text."""
    path = folder / "description.toml"
    path.write_text(text, "utf-8")
    return view(path)


@cache
def renderer() -> Renderer:
    """One for all, which reads each snippet once."""
    return Renderer()


def rendered(one: View, by: Renderer | Path | None = None) -> list[RenderedScript]:
    """All scripts of a description; by: another renderer, or a site's folder."""
    chosen = by if isinstance(by, Renderer) else Renderer(by) if by else renderer()
    return [
        chosen.render_script(script)
        for script in plan_node_scripts(one, targets.load_builtin_target(one.description.cluster.target))
    ]


@cache
def _made(text: str) -> dict[str, bytes]:
    """What the command builds of a description."""
    with TemporaryDirectory() as folder:
        Path(folder, "cluster.toml").write_text(text, "utf-8")
        assert pvegen("build", "--no-lint", cwd=folder).returncode == 0
        return tree(Path(folder))


def built(text: str, folder: Path) -> Path:
    """The folder, with a description and what was built of it."""
    for name, content in _made(text).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    return folder


def pvegen(*arguments: object, env: Mapping[str, str] | None = None, **options: Any) -> Done:
    """Run the command; never raises for its exit status."""
    full = {**os.environ, "PYTHONPATH": str(ROOT), **(env or {})}
    if preloaded_cli.can(full, options):
        return preloaded_cli.call([*map(str, arguments)], full, **options)
    return _run([sys.executable, "-m", "pvegen", *map(str, arguments)], env, options)


def python(code: str, *arguments: object, env: Mapping[str, str] | None = None, **options: Any) -> Done:
    """Run Python code in a process of its own."""
    return _run([sys.executable, "-c", code, *map(str, arguments)], env, options)


def _run(words: list[str], env: Mapping[str, str] | None, options: Mapping[str, Any]) -> Done:
    full = {**os.environ, "PYTHONPATH": str(ROOT), **(env or {})}
    return subprocess.run(words, capture_output=True, text=True, check=False, env=full, timeout=300, **options)


def tree(folder: Path) -> dict[str, bytes]:
    """Every file below a folder, and its content."""
    return {str(path.relative_to(folder)): path.read_bytes() for path in sorted(folder.rglob("*")) if path.is_file()}


def of_version(script: bytes, version: str) -> bytes:
    """A script as if another version of pvegen had built it: its runtime says so."""
    found = script.replace(f"\n# RUNTIME {__version__} ".encode(), f"\n# RUNTIME {version} ".encode())
    found = found.replace(f" 'pvegen {__version__}' ".encode(), f" 'pvegen {version}' ".encode())
    assert found.count(version.encode()) >= 2
    return found
