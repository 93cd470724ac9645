"""Custom snippets copied from a release since 0.3.0 must keep building with today's pvegen, not the packed 0.2.0."""

from __future__ import annotations

import re
import shutil
import tomllib
from collections.abc import Iterable
from pathlib import Path

import pytest
from helpers import workstation
from history import RELEASES, export_release
from scripts.acme_support import ACCOUNT, BY_HTTP, EXAMPLE_CA

from pvegen.build import build_clusters
from pvegen.compat.shell.legacy import find_legacy_snippets
from pvegen.describe.derivation.views import View
from pvegen.shell import layout
from pvegen.shell.documented_functions import find_shell_command_names, load_documented_functions
from pvegen.shell.site import find_unused_snippets
from pvegen.shell.snippets import Messages, read_builtin_file

pytestmark = pytest.mark.not_quick

OVERRIDABLE = ("steps", "files", "messages")
FUNCTION = re.compile(r"^([a-z_][a-z0-9_]*) ?\(\)", re.MULTILINE)


@pytest.fixture(scope="module", params=RELEASES[RELEASES.index("9929fbd0") :])
def release(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns a folder with the snippets of a release, sorted by kind, and descriptions that were valid for it."""
    paths = ("snippets", "examples", "tests/fixtures/descriptions", "tests/golden/rich.toml", "docs")
    folder = export_release(request.param, tmp_path_factory.mktemp("release"), *paths)
    if (folder / "snippets/released-names.toml").exists():
        by_subject = (folder / "snippets").rename(tmp_path_factory.mktemp("subjects") / "snippets")
        copy_sorted_by_kind(by_subject, folder / "snippets")
    return folder


def copy_sorted_by_kind(by_subject: Path, by_kind: Path) -> None:
    """Copies the snippets of a release since 0.7.0 into the layout of earlier releases, which custom snippets have."""
    paths = tomllib.loads((by_subject / "released-names.toml").read_text("utf-8"))
    for file in by_subject.rglob("*"):
        path = file.relative_to(by_subject).as_posix()
        if ".step." in file.name:
            paths[f"steps/{file.name.replace('.step.', '.')}"] = path
        elif path.endswith("messages.toml"):
            paths[f"messages/en/{path.replace('/', '-')}"] = path
        elif path.endswith(".sh") and layout.is_shared_snippet(path):
            paths[f"runtime/{path}"] = path
    for name, path in paths.items():
        (by_kind / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(by_subject / path, by_kind / name)


@pytest.fixture(scope="module")
def views(release: Path) -> list[View]:
    # Only pve-9 supports every key of this description.
    rich = release / "tests/golden/rich.toml"
    rich.write_text(rich.read_text("utf-8").replace('"alt-p11"', '"pve-9"'), "utf-8")
    ceph = workstation.describe_small_cluster(target="pve-9").replace(
        '/24"\n', '/24"\nceph_disks = ["/dev/disk/by-id/ata-DISK"]\n'
    )
    ceph += '[ceph]\nmonitors = ["pve1", "pve2", "pve3"]\nnetwork = "10.0.0.0/24"\n'
    qdevice = (
        workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"]) + '[qdevice]\naddress = "10.0.0.9"\n'
    )
    texts = {"ceph.toml": ceph, "qdevice.toml": qdevice}
    if (release / "snippets/steps/disks.sh").exists():
        one_node = workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
        existing = (release / "tests/fixtures/descriptions/existing_network.toml").read_text("utf-8")
        texts["acme.toml"] = one_node + BY_HTTP + ACCOUNT + EXAMPLE_CA
        texts["disks.toml"] = (
            one_node + '[[node.zfs]]\nname = "tank"\nraidlevel = "single"\ndevices = ["/dev/disk/by-id/ata-DISK_1"]\n'
        )
        texts["existing_etcnet.toml"] = existing.replace('"pve-9"', '"alt-p10"')
    if (release / "snippets/steps/apt_files.sh").exists():
        alt_node = workstation.describe_small_cluster(target="alt-p11", nodes=["pve1"])
        texts["acme_renewal.toml"] = alt_node + BY_HTTP + ACCOUNT + EXAMPLE_CA
        texts["apt_files.toml"] = one_node + '[[file]]\npath = "/etc/apt/apt.conf.d/90site"\ncontent = ""\n'
    if (release / "snippets/steps/resolver.sh").exists():
        texts["resolver.toml"] = (
            'format = 1\n[cluster]\nname = "alone"\ntarget = "pve-9"\n'
            '[network]\nnameservers = ["10.0.0.53"]\n[[node]]\nname = "pve1"\naddress = "10.0.0.11/24"\n'
        )
    if (release / "snippets/steps/deleted_objects.sh").exists():
        # The examples have format 3, which uses this variant of the step "exclusive".
        texts["exclusive.toml"] = texts["resolver.toml"] + '[exclusive]\ntables = ["role"]\n'
    for name, text in texts.items():
        (release / name).write_text(text, "utf-8")
    paths = [path for path in sorted(release.rglob("*.toml")) if "snippets" not in path.relative_to(release).parts]
    paths = [path for path in paths if "format" in tomllib.loads(path.read_text("utf-8"))]  # no included files
    return [view for view in map(workstation.load_view, paths) if len(view.nodes) <= 5]


def copy_snippets(release: Path, site: Path, folders: Iterable[str] = OVERRIDABLE) -> Path:
    for folder in folders:
        shutil.copytree(release / "snippets" / folder, site / folder)
    return site


def list_shared_functions(snippets: Path) -> set[str]:
    """Returns the shared functions of a release."""
    paths = [path for folder in ("runtime", "chapters", "shared") for path in (snippets / folder).rglob("*.sh")]
    return {name for path in paths for name in FUNCTION.findall(path.read_text("utf-8"))}


def test_no_released_file_is_unused_or_needs_the_fallback(release: Path, tmp_path: Path) -> None:
    site = copy_snippets(release, tmp_path)
    assert find_legacy_snippets(str(site)) == []
    assert find_unused_snippets(site) == []


def test_functions_that_released_steps_call_still_exist(release: Path) -> None:
    shared = "\n".join(
        read_builtin_file(path).decode() for path in layout.list_files(".sh") if layout.is_shared_snippet(path)
    )
    removed = list_shared_functions(release / "snippets") - {*FUNCTION.findall(shared)}
    steps = {path.name: path.read_text("utf-8") for path in (release / "snippets/steps").glob("*.sh")}
    assert len(steps) > 20
    assert {name: calls for name, text in steps.items() if (calls := removed & {*find_shell_command_names(text)})} == {}


def test_functions_that_a_release_documented_are_still_documented(release: Path) -> None:
    pages = "".join(path.read_text("utf-8") for path in release.glob("docs/**/words.md"))
    named = set(re.findall(r"`(\w+)[` ]", pages)) & list_shared_functions(release / "snippets")
    assert "want_file" in named
    assert named - load_documented_functions().keys() == set()


def test_released_message_keys_still_exist(release: Path) -> None:
    paths = (release / "snippets/messages").rglob("*.toml")
    keys = {key for path in paths for key in tomllib.loads(path.read_text("utf-8"))}
    assert len(keys) > 100
    assert keys - Messages().fields.keys() == set()


@pytest.mark.parametrize("folders", [("steps", "files"), ("messages",)], ids="+".join)
def test_released_snippets_render_complete_scripts(
    release: Path, views: list[View], tmp_path: Path, folders: tuple[str, ...]
) -> None:
    """Each script must include the chapters that define the functions which its steps call."""
    site = copy_snippets(release, tmp_path / "site", folders)
    functions = list_shared_functions(release / "snippets")
    renderer = workstation.Renderer(site)
    scripts = {script.own: script for view in views for script in workstation.render_scripts(view, renderer)}
    for script in scripts.values():
        steps = script.own.partition("\neach_step() {")[2]
        assert steps and (functions & {*find_shell_command_names(steps)}) - {*FUNCTION.findall(script.text)} == set()
    used = {
        layout.get_stem(snippet)
        for script in scripts.values()
        for _, snippet in script.origins
        if layout.get_kind(snippet) == "step"
    }
    assert {path.stem for path in (release / "snippets/steps").glob("*.sh")} - used == set()


def test_released_snippets_build_runbooks_and_helper_scripts(release: Path, tmp_path: Path) -> None:
    site = copy_snippets(release, tmp_path / "site")
    views = [workstation.load_view(release / "examples" / name) for name in ("company.toml", "mypve.toml")]
    assert build_clusters(views, tmp_path / "dist", check=False, lint=False, snippets=site) == 0
