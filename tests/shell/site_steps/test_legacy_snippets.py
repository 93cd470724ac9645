"""Site snippets that work only with pvegen 0.2.0, such as custom runtime functions, are built by that version."""

from __future__ import annotations

import hashlib
import subprocess
import zipfile
from pathlib import Path

import pytest
from helpers import workstation

from pvegen.compat.shell import legacy
from pvegen.compat.shell.legacy import RELEASED, find_legacy_snippets
from pvegen.messages.errors import EXIT_FAILURE
from pvegen.shell import layout

LOCAL = (workstation.ROOT / "examples/local.toml").read_text("utf-8").replace("format = 3", "format = 1")
OWN = "own_helper() {\n    :\n}\n"
# The archive holds the version as it was released, and must never change.
SHA256 = "b205b58fc533347f9b63129a19e26ad446e0c3472ce17b0ab78e8b4fd93526b3"


@pytest.fixture
def site(tmp_path: Path) -> Path:
    """Returns a snippet directory that adds a function to the runtime."""
    (tmp_path / "site" / "runtime").mkdir(parents=True)
    (tmp_path / "site" / "runtime" / "97-more.sh").write_text(OWN, "utf-8")
    return tmp_path / "site"


def test_the_bundled_legacy_version_is_unchanged() -> None:
    assert hashlib.sha256(Path(RELEASED).read_bytes()).hexdigest() == SHA256


@pytest.mark.parametrize(
    ("name", "text", "needs"),
    [
        ("runtime/97-more.sh", OWN, True),
        ("runtime/etcnet/97-more.sh", OWN, True),
        ("script.sh", "#!/bin/sh\n", True),
        ("steps/stub.sh", "step_stub() {\n    want_file /etc/x <<'END'\nx\nEND\n}\n", False),
        ("steps/stub.sh", "step_stub() {\n    want_user anna@pve\n}\n", False),
        ("steps/stub.sh", "step_stub() {\n    # gone_now\n    expect 'gone_now' 5 \"$gone_now\" true\n}\n", False),
        ("steps/stub.sh", "step_stub() {\n    expect 'it is' 5 '' gone_now\n}\n", True),
        ("steps/stub.sh", "step_stub() {\n    gone_now\n}\ngone_now() {\n    :\n}\n", False),
        ("steps/stub.sh", 'step_stub() {\n    say {{ m("gone.now") }}\n}\n', True),
        ("steps/stub.sh", "step_stub() {\n    need_commands {{ gone_value }}\n}\n", True),
        ("steps/stub.sh", "step_stub() {\n    need_commands {{ node }} gone_value\n}\n", False),
        ("steps/names.sh", "{% for other in unknown %}{{ other.name }}{% endfor %}", False),
        ("steps/names.sh", "{% macro show(names) %}{{ names }}{% endmacro %}", False),
        ("steps/names.sh", "{% set site = {'rules': 1} %}{{ site.rules }}", False),
        ("steps/names.sh", "{% if unknown[0].name.startswith('a') %}{% endif %}", False),
        ("steps/storage.sh", "{% for need in needs %}{{ need.tool }}{% endfor %}", False),
        ("steps/storage.sh", "{% for renamed in storages %}{{ renamed.has }}{% endfor %}", True),
        ("steps/gone.sh", "step_gone() {\n    :\n}\n", True),
        ("messages/en.toml", '"gone.now" = "x"\n', True),
        ("messages/en.toml", '"need.root" = "x"\n', False),
        ("messages/en.toml", '"need.root" = "{user} {other}"\n', False),
        ("messages/en.toml", '"need.root" = "{gone_gap}"\n', True),
    ],
)
def test_only_incompatible_snippets_need_the_legacy_version(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, name: str, text: str, needs: bool
) -> None:
    """Runtime functions and script.sh need it, and so does any snippet that uses a name that was removed since."""
    gone = legacy.find_names_removed_since_legacy_version() | {
        "gone_now",
        "gone.now",
        "need.root {gone_gap}",
        "{gone_value}",
        "steps/gone.sh",
    }
    monkeypatch.setattr(legacy, "find_names_removed_since_legacy_version", lambda: gone)
    path = tmp_path / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, "utf-8")
    assert find_legacy_snippets(str(tmp_path)) == ([name] if needs else [])


@pytest.mark.not_quick
def test_a_copied_step_needs_the_legacy_version_unless_later_releases_had_the_same_step(tmp_path: Path) -> None:
    """The functions and values that the step uses may all still exist, but with a different meaning."""
    unchanged_until_0_6_0 = {"steps/address_ifupdown2.sh", "steps/address_etcnet.sh", "steps/bridge/reached.sh"}
    with zipfile.ZipFile(RELEASED) as archive:
        names = [name for name in archive.namelist() if name.startswith("snippets/steps/") and name.endswith(".sh")]
        archive.extractall(tmp_path, names)
    changed = {name.removeprefix("snippets/") for name in names} - unchanged_until_0_6_0
    assert "steps/access.sh" in changed and find_legacy_snippets(str(tmp_path / "snippets")) == sorted(changed)


@pytest.mark.not_quick
def test_the_legacy_version_imports_nothing_from_the_working_directory(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "click.py").write_text("raise SystemExit('loaded')", "utf-8")
    monkeypatch.chdir(tmp_path)
    assert legacy.run_legacy_version(["--version"]) == 0


@pytest.mark.not_quick
def test_current_snippets_do_not_need_the_legacy_version(tmp_path: Path) -> None:
    """A site can therefore use them as a new starting point."""
    copies = {name: path for name, path in layout.map_overridable_names().items() if "/" in name}
    copies |= {f"messages/en/{path.replace('/', '-')}": path for path in layout.list_files("messages.toml")}
    for name, path in copies.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_bytes((workstation.ROOT / "snippets" / path).read_bytes())
    assert len(copies) > 100 and find_legacy_snippets(str(tmp_path)) == []


@pytest.mark.not_quick
def test_a_legacy_build_works_and_explains_how_to_migrate(tmp_path: Path, site: Path) -> None:
    (tmp_path / "cluster.toml").write_text(LOCAL, "utf-8")
    done = workstation.run_pvegen("build", "--no-lint", "-o", tmp_path / "dist", "--snippets", site, cwd=tmp_path)
    assert done.returncode == 0 and "work only with pvegen 0.2.0: runtime/97-more.sh." in done.stderr, done.stderr
    assert "To migrate" in done.stderr
    script = (tmp_path / "dist/attic/pve.sh").read_text("utf-8")
    assert "\n# RUNTIME 0.2.0 " in script and OWN in script
    assert subprocess.run(["/bin/sh", "-n"], input=script, capture_output=True, text=True, check=False).stderr == ""
    done = workstation.run_pvegen(
        "trace", "dist/attic/pve.sh:names", "-d", "cluster.toml", "--snippets", site, cwd=tmp_path
    )
    assert (done.returncode, "snippets/steps/names.sh" in done.stdout) == (0, True), done.stderr


@pytest.mark.not_quick
def test_a_legacy_build_refuses_a_table_that_the_old_version_does_not_know(tmp_path: Path, site: Path) -> None:
    (tmp_path / "cluster.toml").write_text(LOCAL + '\n[packages]\nproxmox = "no-subscription"\n')
    done = workstation.run_pvegen("build", "--no-lint", "--snippets", site, cwd=tmp_path)
    assert done.returncode == EXIT_FAILURE and "packages" in done.stderr and not (tmp_path / "dist").exists()


def test_a_function_of_the_shared_readers_does_not_count_as_removed() -> None:
    assert "is_up" not in legacy.find_names_removed_since_legacy_version()
