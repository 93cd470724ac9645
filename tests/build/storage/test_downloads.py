"""Which scripts get the code for downloads, which node downloads, and what `diff` and `pull` make of them."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers import workstation
from helpers.diff_support import compare_views, flatten_effects, format_comparison
from helpers.pull_support import HEAD, list_facts, pull_file
from helpers.scripted_workflow_support import make_cached_view

from pvegen.describe.load import load_description_text

SOURCE = f'url = "https://example.org/a.iso"\nsha256 = "{"a" * 64}"\n'
DOWNLOAD = f"[[storage.download]]\n{SOURCE}"
STORAGE = '[[storage]]\nid = "data"\ntype = "dir"\npath = "/srv/data"\ncontent = ["iso"]\n'
FILE = '[[file]]\npath = "/opt/a"\n'
ZFS = '[[storage]]\nid = "san"\ntype = "zfs"\nportal = "10.0.0.9"\ntarget = "iqn.a"\npool = "tank"\nblocksize = "16k"\niscsiprovider = "iet"\n'


def describe(tables: str, target: str = "pve-9") -> str:
    return workstation.describe_small_cluster(target=target, nodes=["pve1", "pve2", "pve3"]) + tables


def render(tables: str, folder: Path) -> list[str]:
    return [one.text for one in workstation.render_scripts(workstation.load_view_from_text(describe(tables), folder))]


@pytest.mark.not_quick
def test_a_description_without_these_features_gets_none_of_their_code(tmp_path: Path) -> None:
    without = render(f'{STORAGE}{FILE}content = ""\n', tmp_path)[0]
    with_all = render(STORAGE + DOWNLOAD + ZFS + FILE + SOURCE, tmp_path)[0]
    for word in ("want_download", "download-url", "query_storage", "download_host_file", "zfs_server_key"):
        assert word in with_all and word not in without


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("keys", "makers"),
    [
        ("", ["pve1", "pve2", "pve3"]),
        ('shared = true\nnodes = ["pve3", "pve2"]\n', ["", "pve2", "pve2"]),
        ("disable = true\n", [""] * 3),
    ],
)
def test_each_node_downloads_unless_the_storage_is_shared(keys: str, makers: list[str], tmp_path: Path) -> None:
    steps = [text.partition("\nstep_downloads()")[2] for text in render(STORAGE + keys + DOWNLOAD, tmp_path)]
    assert [step.partition("set_maker ")[2][:4] for step in steps] == makers


@pytest.mark.parametrize(("portal", "is_valid"), [("fd00::9", True), ("san:3260", False), ("[fd00::9]:3260", False)])
def test_the_portal_of_zfs_over_iscsi_has_no_port(portal: str, is_valid: bool) -> None:
    storage = re.sub(r'portal = ".*"', f'portal = "{portal}"', ZFS)
    loaded = load_description_text("cluster.toml", describe(storage))
    assert all(one.is_warning for one in loaded.diagnostics) == is_valid


@pytest.mark.parametrize(
    ("url", "codes"),
    [("file:///media/a.iso", []), ("file:///media/a.img", ["PVE606"]), ("file://media/a.iso", ["PVE588"])],
)
def test_a_copy_from_a_medium_needs_only_a_version_that_lists_the_file(url: str, codes: list[str]) -> None:
    tables = STORAGE + DOWNLOAD.replace("https://example.org/a.iso", url)
    loaded = load_description_text("cluster.toml", describe(tables, "alt-p8"))
    assert [one.code for one in loaded.diagnostics if not one.is_warning] == codes


@pytest.mark.parametrize(("target", "codes"), [("pve-6", ["PVE606"]), ("pve-7", [])])
def test_downloads_need_proxmox_ve_7(target: str, codes: list[str]) -> None:
    loaded = load_description_text("cluster.toml", describe(STORAGE + DOWNLOAD, target))
    assert [one.code for one in loaded.diagnostics if not one.is_warning] == codes


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("old", "new", "risk"),
    [
        ("", DOWNLOAD, "never replaced"),
        (DOWNLOAD, DOWNLOAD.replace("aaaa", "bbbb"), "never replaced"),
        (DOWNLOAD, "", "left unchanged"),
        (DOWNLOAD + DOWNLOAD.replace("a.iso", "b.iso"), DOWNLOAD, "left unchanged"),
    ],
)
def test_diff_says_that_no_file_is_replaced_or_deleted(old: str, new: str, risk: str, tmp_path: Path) -> None:
    before, after = (workstation.load_view_from_text(describe(STORAGE + one), tmp_path) for one in (old, new))
    [effect] = flatten_effects(format_comparison(compare_views(before, after), after)).splitlines()
    assert risk in effect


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("now", "pulled"), [(STORAGE + "shared = true\n", STORAGE + "shared = true\n" + DOWNLOAD), ("", "")]
)
def test_pull_keeps_the_downloads_of_a_storage_until_that_is_deleted(now: str, pulled: str, tmp_path: Path) -> None:
    path, applied = tmp_path / "cluster.toml", make_cached_view(STORAGE + DOWNLOAD)
    path.write_text(HEAD + STORAGE + DOWNLOAD)
    pull_file(path, applied, list_facts(applied), list_facts(make_cached_view(now)))
    assert path.read_text().split() == (HEAD + pulled).split()
