"""Tests the cache of compiled templates: it is reused, optional, and trusted only if no other user can write to it."""

from __future__ import annotations

import marshal
import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import jinja2
import pytest
from helpers import workstation

from pvegen import targets
from pvegen.compose import plan_node_scripts
from pvegen.shell import layout
from pvegen.shell.render import Renderer
from pvegen.shell.rendered_script import RenderedScript
from pvegen.support.cache import Cache

pytestmark = pytest.mark.not_quick

DESCRIPTION = workstation.describe_small_cluster()


@pytest.fixture
def cache_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Returns this test's cache folder for compiled templates."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    return tmp_path / "cache" / "pvegen" / "templates"


@pytest.fixture
def compiled_names(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Returns a list that collects the names of all templates compiled from now on."""
    names: list[str] = []
    compile_ = jinja2.Environment.compile

    def record_compile(self: jinja2.Environment, source: str, name: str, *rest: object) -> object:
        names.append(name)
        return compile_(self, source, name, *rest)  # type: ignore[call-overload]

    monkeypatch.setattr(jinja2.Environment, "compile", record_compile)
    return names


def _render(tmp_path: Path) -> list[RenderedScript]:
    return workstation.render_scripts(workstation.load_view_from_text(DESCRIPTION, tmp_path), Renderer())


def test_a_second_build_compiles_nothing(tmp_path: Path, cache_folder: Path, compiled_names: list[str]) -> None:
    first = _render(tmp_path)
    assert len(compiled_names) == len(set(compiled_names)) > 20
    compiled_names.clear()
    assert _render(tmp_path) == first
    assert compiled_names == []


def test_other_folders_reuse_the_shared_code_unless_they_change_a_message(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    built_in = Renderer().get_runtime("etcnet")
    (tmp_path / "messages").mkdir()
    (tmp_path / "messages/en.toml").write_text('"plan.missing_do" = "Ask the help desk."\n')
    assert "Ask the help desk." in Renderer(tmp_path).get_runtime("etcnet").text

    (tmp_path / "site").mkdir()
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(Renderer, "_render_shared_file", lambda *_: pytest.fail("the shared code was rendered again"))
    assert Renderer().get_runtime("etcnet") == Renderer("site").get_runtime("etcnet") == built_in


def _truncated(file: Path) -> None:
    file.write_bytes(file.read_bytes()[:-9])


def _other_code(file: Path) -> None:
    code = compile("raise SystemExit('taken over')", "x", "exec")
    file.write_bytes(file.read_bytes()[:80] + marshal.dumps(code))


def _link(file: Path) -> None:
    file.rename(file.with_suffix(".moved"))
    file.symlink_to(file.with_suffix(".moved"))


def _writable_by_all(file: Path) -> None:
    file.chmod(0o666)


def _unreadable(file: Path) -> None:
    file.chmod(0)
    if os.geteuid() == 0:
        os.chown(file, 12345, 12345)


@pytest.mark.parametrize(
    "spoil",
    [
        _other_code,
        *(pytest.param(spoil, marks=pytest.mark.slow) for spoil in (_truncated, _writable_by_all, _link, _unreadable)),
    ],
    ids=lambda spoil: spoil.__name__.strip("_"),
)
def test_a_corrupt_or_untrusted_cache_file_is_recompiled(
    tmp_path: Path, cache_folder: Path, compiled_names: list[str], spoil: Callable[[Path], None]
) -> None:
    first = _render(tmp_path)
    for file in list(cache_folder.iterdir()):
        spoil(file)
    compiled_names.clear()
    assert _render(tmp_path) == first
    assert len(compiled_names) > 20


def test_a_damaged_cache_entry_is_rejected_even_if_it_can_be_parsed(cache_folder: Path) -> None:
    Cache().store("entry", b"source", "exit 1")
    assert Cache().load("entry", b"source") == "exit 1"

    file = cache_folder / "entry"
    file.write_bytes(file.read_bytes().replace(b"exit 1", b"exit 0"))
    assert Cache().load("entry", b"source") is None


def test_a_changed_snippet_is_recompiled(tmp_path: Path, cache_folder: Path, compiled_names: list[str]) -> None:
    site = tmp_path / "site" / "steps"
    site.mkdir(parents=True)
    for text in ("one", "two"):
        (site / "services.sh").write_text(f"step_services() {{\n    {text}\n}}\n")
        made = workstation.render_scripts(workstation.load_view_from_text(DESCRIPTION, tmp_path), site.parent)
        assert f"\n    {text}\n" in made[0].text


def test_an_edit_of_an_installed_snippet_is_not_hidden_by_the_cache(tmp_path: Path, cache_folder: Path) -> None:
    """The edit keeps the file's size and modification time, as a reinstallation of the same version may."""
    package = shutil.copytree(workstation.ROOT / "pvegen", tmp_path / "pvegen")
    snippet = shutil.copytree(workstation.ROOT / "snippets", package / "snippets") / "engine" / "answers.runtime.sh"
    (tmp_path / "cluster.toml").write_text(DESCRIPTION)
    original, status = snippet.read_text(), snippet.stat()
    for word in ("first", "other"):
        snippet.write_text(f"{original}\nedited={word}\n")
        os.utime(snippet, ns=(status.st_atime_ns, status.st_mtime_ns))
        subprocess.run([sys.executable, "-m", "pvegen", "build", "--no-lint"], cwd=tmp_path, check=True)
        assert f"\nedited={word}\n" in next(tmp_path.glob("dist/*/pve1.sh")).read_text()


def test_an_edit_of_any_file_in_the_package_changes_the_cache_key(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(layout, "_PACKAGE", str(tmp_path))
    monkeypatch.setattr(layout, "find_snippets_folder", lambda: str(workstation.ROOT / "snippets"))
    monkeypatch.setattr(layout, "_scan_files", layout._scan_files.__wrapped__)

    def write_file(name: str, text: str) -> bytes:
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
        return layout.compute_fingerprint.__wrapped__()

    keys = [write_file(name, text) for name in ("pve/options.toml", "new/module.py") for text in ("", "edited")]
    assert len(set(keys)) == 4
    assert write_file("__pycache__/main.pyc", "") == keys[-1]


def _missing(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", "/proc/nowhere")


def _a_link(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    folder.parent.mkdir(parents=True)
    (folder.parent / "elsewhere").mkdir()
    folder.symlink_to("elsewhere")


def _for_all(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    folder.mkdir(parents=True)
    folder.chmod(0o777)


@pytest.mark.parametrize(
    "spoil",
    [_missing, *(pytest.param(s, marks=pytest.mark.slow) for s in (_for_all, _a_link))],
    ids=lambda s: s.__name__.strip("_"),
)
def test_nothing_is_cached_without_a_private_cache_folder(
    tmp_path: Path,
    cache_folder: Path,
    monkeypatch: pytest.MonkeyPatch,
    spoil: Callable[[Path, pytest.MonkeyPatch], None],
) -> None:
    spoil(cache_folder, monkeypatch)
    assert Cache()._folder is None
    assert len(_render(tmp_path)) == 3
    assert not cache_folder.is_dir() or list(cache_folder.iterdir()) == []


def test_a_full_cache_disk_does_not_fail_the_build(
    tmp_path: Path, cache_folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(*_: object) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "replace", full)
    assert len(_render(tmp_path)) == 3
    assert list(cache_folder.iterdir()) == []


def test_a_relative_xdg_cache_home_is_ignored(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(os.path, "expanduser", lambda path: path.replace("~", str(tmp_path / "home")))
    for value in ("", "here", "./here"):
        monkeypatch.setenv("XDG_CACHE_HOME", value)
        assert Cache()._folder is not None
    assert [path.name for path in tmp_path.iterdir()] == ["home"]


def test_nothing_is_cached_without_a_home_directory(tmp_path: Path) -> None:
    env = {"HOME": "", "XDG_CACHE_HOME": ""}
    code = (
        "import os; os.path.expanduser = lambda path: path\nfrom pvegen.support.cache import Cache\n"
        "print(Cache()._folder, os.listdir())"
    )
    done = workstation.run_python(code, env=env, cwd=tmp_path)
    assert done.stdout == "None []\n", done.stderr


@pytest.mark.weekly
@pytest.mark.slow
def test_concurrent_builds_share_the_cache_safely(tmp_path: Path, cache_folder: Path) -> None:
    path = tmp_path / "small.toml"
    path.write_text(DESCRIPTION)
    env = {**os.environ, "PYTHONPATH": str(workstation.ROOT)}
    builds = [
        subprocess.Popen([sys.executable, "-m", "pvegen", "build", "--no-lint", path, "-o", tmp_path / str(i)], env=env)
        for i in range(4)
    ]
    assert [build.wait(120) for build in builds] == [0, 0, 0, 0]
    trees = [workstation.read_tree(tmp_path / str(i)) for i in range(4)]
    assert trees[0] and all(tree == trees[0] for tree in trees)
    assert not [file for file in cache_folder.iterdir() if "." in file.name]


def test_compiled_templates_do_not_contain_quoting_results(
    tmp_path: Path, cache_folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Another pvegen version may quote differently and still use the templates that this one compiled."""
    _render(tmp_path)
    from pvegen.shell import quote

    heredoc = quote.format_heredoc
    monkeypatch.setattr(quote, "format_heredoc", lambda text: heredoc(text.replace("LC_PVE_TICKET", "CHANGED")))
    monkeypatch.setattr(
        quote, "quote_word", lambda value: value if isinstance(value, quote.Sh) else quote.Sh("CHANGED")
    )
    text = workstation.render_scripts(
        workstation.load_view_from_text(workstation.describe_small_cluster(target="alt-p8"), tmp_path), Renderer()
    )[0].text
    assert "AcceptEnv CHANGED" in text and "need_packages CHANGED" in text


NON_BUILD_COMMANDS = [["--help"], ["check", "description.toml"], ["explain", "PVE104"], ["targets"], ["schema"]]


@pytest.mark.parametrize("call", NON_BUILD_COMMANDS, ids=lambda call: call[0].strip("-"))
def test_only_a_build_loads_jinja2(tmp_path: Path, call: list[str]) -> None:
    (tmp_path / "description.toml").write_text(DESCRIPTION)
    code = "import sys; from pvegen.main import run; print(run(sys.argv[1:]), 'jinja2' in sys.modules)"
    done = workstation.run_python(code, *call, cwd=tmp_path)
    assert done.stdout.endswith("0 False\n"), done.stdout + done.stderr


def test_a_build_needs_no_programs_on_the_path(tmp_path: Path) -> None:
    assert shutil.which("sh")
    (tmp_path / "cluster.toml").write_text(DESCRIPTION)
    done = workstation.run_pvegen("build", "--no-lint", cwd=tmp_path, env={"PATH": "/nonexistent"})
    assert done.returncode == 0, done.stderr


def test_a_shared_renderer_gives_the_same_scripts_as_one_renderer_per_node() -> None:
    one = workstation.load_view(workstation.ROOT / "examples" / "company.toml")
    scripts = plan_node_scripts(one, targets.load_builtin_target(one.description.cluster.target))
    assert [Renderer().render_script(script).text for script in scripts] == [
        script.text for script in workstation.render_scripts(one)
    ]
