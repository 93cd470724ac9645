"""Tests what the workstation reports about Ceph before anything runs: warnings, `diff` and the runbook."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

import pytest
from helpers import workstation
from helpers.diff_support import compare_views, flatten_effects, format_comparison
from helpers.messages import has_command_message
from helpers.runbook_support import build_runbook, extract_section, get_markdown

from pvegen.describe.load import load_description_text
from pvegen.tables.storage.plan import plan_storage_step
from pvegen.targets import load_builtin_target

NODES = ("pve1", "pve2", "pve3", "pve4")
ONE_EACH = {"pve1": ["A"], "pve2": ["B"], "pve3": ["C"]}
RBD = '[[storage]]\nid = "vms"\ntype = "rbd"\npool = "{pool}"\n'
SERVERS = 'metadata_servers = ["pve1", "pve2"]\n'
FS = '[[ceph.fs]]\nname = "files"\n'
ERASURE = '[[ceph.pool]]\nname = "cold"\nerasure_coding = { k = 2, m = 2 }\n'
CONFIG = 'config.osd = { osd_memory_target = "8GiB" }\n'
CEPHFS = '[[storage]]\nid = "shared"\ntype = "cephfs"\n'


def describe(
    disks: Mapping[str, Sequence[str]] = ONE_EACH, monitors: Sequence[str] = NODES[:3], pools: Sequence[str] = ("guests",),
    more: str = "", network: str = "10.0.0.0/24", nodes: Sequence[str] = NODES,
) -> str:  # fmt: skip
    text = workstation.describe_small_cluster(target="pve-9", nodes=nodes)
    for node, names in disks.items():
        paths = [f"/dev/disk/by-id/ata-{name}" for name in names]
        text = text.replace(f'name = "{node}"\n', f'name = "{node}"\nceph_disks = {paths}\n')
    return f'{text}[ceph]\nnetwork = "{network}"\nmonitors = {list(monitors)}\npools = {list(pools)}\n{more}'


@pytest.mark.parametrize(
    ("text", "codes"),
    [
        (describe(more=RBD.format(pool="guests")), []),
        (describe({"pve1": ["A", "B"], "pve2": ["C"]}), ["PVE931"]),
        (describe({}), ["PVE931"]),
        (describe({"pve1": ["A"]}, pools=()), []),
        (describe(more=RBD.format(pool="guest")), ["PVE932"]),
        (describe(more=RBD.format(pool="guests") + 'data_pool = "data"\n'), []),
        (describe(more=RBD.format(pool="other") + 'monhost = ["10.9.0.1"]\n'), []),
        (describe(more=RBD.format(pool="other") + "disable = true\n"), []),
        (workstation.describe_small_cluster(target="pve-9") + RBD.format(pool="other"), []),
    ],
    ids=[
        "sound",
        "two-hosts",
        "no-disks",
        "no-pools",
        "misspelt",
        "data-pool",
        "external",
        "disabled",
        "ceph-not-described",
    ],
)
def test_check_warns_about_too_few_disk_hosts_and_unknown_pools(text: str, codes: list[str]) -> None:
    assert [diagnostic.code for diagnostic in load_description_text("cluster.toml", text).diagnostics] == codes


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("old", "new", "effects", "run"),
    [
        (describe(), describe(ONE_EACH | {"pve1": ["A", "D"]}), {"erases": ["pve1"]}, ["pve1"]),
        (describe(), describe(ONE_EACH | {"pve2": ["D"]}), {"erases": ["pve2"], "left": ["pve2"]}, ["pve2"]),
        (describe(ONE_EACH | {"pve2": ["B", "D"]}), describe(), {"left": ["pve2"]}, []),
        (
            describe(),
            describe(monitors=["pve1", "pve2", "pve4"]),
            {"ceph_daemon": ["pve4"], "left": ["pve3"]},
            ["pve4"],
        ),
        (
            describe(),
            describe(more='managers = ["pve1", "pve4"]\n'),
            {"ceph_daemon": ["pve4"], "left": ["pve2", "pve3"]},
            ["pve4"],
        ),
        (
            describe(),
            describe(network="10.0.0.0/25"),
            {"ceph_network": ["pve1", "pve2", "pve3"]},
            ["pve1", "pve2", "pve3"],
        ),
        (describe(), describe(pools=["guests", "more"]), {"shared": ["pve1"]}, ["pve1"]),
    ],
    ids=["further-disk", "other-disk", "disk-removed", "monitor-moved", "managers", "network", "pool"],
)
def test_diff_gives_each_change_its_risk(
    tmp_path: Path, old: str, new: str, effects: dict[str, list[str]], run: list[str]
) -> None:
    comparison = compare_views(
        workstation.load_view_from_text(old, tmp_path), workstation.load_view_from_text(new, tmp_path)
    )
    (change,) = comparison.changes
    assert ({effect.risk: effect.nodes for effect in change.effects}, comparison.run) == (effects, run)


@pytest.mark.not_quick
def test_diff_says_that_disks_are_erased_when_ceph_or_a_node_is_new(tmp_path: Path) -> None:
    before = workstation.load_view_from_text(workstation.describe_small_cluster(target="pve-9", nodes=NODES), tmp_path)
    text = format_comparison(compare_views(before, workstation.load_view_from_text(describe(), tmp_path)), before)
    assert all(f"  {node}: ceph (Ceph): each added disk is erased" in flatten_effects(text) for node in ONE_EACH), text
    assert not has_command_message(text, "review", "change_order")
    before = workstation.load_view_from_text(describe(nodes=NODES[:3]), tmp_path)
    text = format_comparison(
        compare_views(before, workstation.load_view_from_text(describe(ONE_EACH | {"pve4": ["D"]}), tmp_path)), before
    )
    assert "  pve4: ceph (Ceph): each added disk is erased" in flatten_effects(text), text


@pytest.mark.not_quick
def test_the_runbook_covers_installation_disks_and_ports(tmp_path: Path) -> None:
    text = get_markdown(
        build_runbook(workstation.load_view_from_text(describe(more='cluster_network = "10.9.0.0/24"\n'), tmp_path))
    )
    before = extract_section(text, "Prerequisites")
    assert "`pveceph install --repository no-subscription`" in before and "erased" in before
    rows = [line for line in extract_section(text, "Ceph").splitlines() if line.startswith("|")]
    assert "erased" in rows[0] and len(rows) == 2 + len(ONE_EACH)
    for row, (node, (disk,)) in zip(rows[2:], ONE_EACH.items(), strict=True):
        assert node in row and f"`/dev/disk/by-id/ata-{disk}`" in row
    assert "erases `/dev/disk/by-id/ata-B`" in extract_section(text, "Procedure")
    ports = [line for line in extract_section(text, "Ports to open").splitlines() if "Ceph" in line]
    assert [("3300, 6789" in line, "6800-7300" in line, "10.9.0.0/24" in line) for line in ports] == [
        (True, False, False), (False, True, False), (False, True, True),
    ]  # fmt: skip


@pytest.mark.not_quick
def test_a_runbook_without_ceph_does_not_mention_it(tmp_path: Path) -> None:
    assert "Ceph" not in get_markdown(
        build_runbook(workstation.load_view_from_text(workstation.describe_small_cluster(target="pve-9"), tmp_path))
    )


def describe_pool(settings: str, disks: Mapping[str, Sequence[str]] = ONE_EACH) -> str:
    return describe(disks, pools=(), more=f'[[ceph.pool]]\nname = "guests"\n{settings}\n')


@pytest.mark.parametrize(
    ("text", "codes"),
    [
        (describe_pool("size = 3\nmin_size = 2\n" + RBD.format(pool="guests")), []),
        (describe_pool("min_size = 1"), ["PVE933"]),
        (describe_pool("size = 2", {"pve1": ["A"], "pve2": ["B"]}), ["PVE934"]),
        (describe_pool("min_size = 3"), ["PVE935"]),
        (describe_pool("size = 4"), ["PVE931"]),
        (describe_pool("size = 4", ONE_EACH | {"pve4": ["D"]}), []),
        (describe({"pve1": ["A"]}, pools=(), more=SERVERS + FS), ["PVE931"]),
        (describe(more=SERVERS + FS + CEPHFS), []),
        (
            describe(more=SERVERS + FS + '[[ceph.pool]]\nname = "files_data"\n' + RBD.format(pool="files_data")),
            ["PVE932"],
        ),
        (describe(more=SERVERS + FS + CEPHFS + 'fs_name = "other"\n'), ["PVE937"]),
        (describe(more=CEPHFS + 'fs_name = "made-manually"\n'), []),
        (describe(more=SERVERS + FS + FS.replace("files", "more")), ["PVE936"]),
        (describe(more=ERASURE), ["PVE938"]),
        (describe(ONE_EACH | {"pve4": ["D"]}, more=ERASURE + RBD.format(pool="cold-metadata")), []),
        (
            describe(
                ONE_EACH | {"pve4": ["D"]}, more=ERASURE + RBD.format(pool="cold-metadata") + 'data_pool = "cold-data"'
            ),
            [],
        ),
        (
            describe(
                more="config.osd.osd_max_backfills = 2\nconfig.global.osd_mclock_override_recovery_settings = true"
            ),
            [],
        ),
    ],
)
def test_check_warns_about_unsafe_pool_settings_and_file_systems(text: str, codes: list[str]) -> None:
    assert [diagnostic.code for diagnostic in load_description_text("cluster.toml", text).diagnostics] == codes


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("old", "new", "risk"),
    [
        (describe_pool("size = 3"), describe_pool("size = 2"), "ceph_copies"),
        (describe_pool("size = 4"), describe_pool("size = 3"), "ceph_copies"),
        (describe_pool(""), describe_pool("size = 2"), "ceph_copies"),
        (describe_pool("size = 2"), describe_pool("size = 3"), "ceph_moves"),
        (describe_pool(""), describe_pool("min_size = 1"), "ceph_copies"),
        (describe_pool("min_size = 1"), describe_pool("min_size = 2"), "ceph_minimum"),
        (describe_pool(""), describe_pool("min_size = 2"), "ceph_minimum"),
        (describe_pool('device_class = "hdd"'), describe_pool('device_class = "ssd"'), "ceph_moves"),
        (describe_pool('device_class = "hdd"'), describe_pool(""), "left"),
        (describe_pool(""), describe_pool('pg_autoscale_mode = "on"'), "ceph_moves"),
        (describe_pool(""), describe_pool('pg_autoscale_mode = "off"'), "shared"),
        (describe(), describe_pool("size = 2"), "ceph_copies"),
        (describe_pool("size = 2"), describe(pools=()), "left"),
        (describe(), describe(more=SERVERS), "ceph_mds"),
        (describe(more=SERVERS), describe(more=SERVERS + FS), "shared"),
        (describe(more=SERVERS + FS), describe(more=SERVERS), "left"),
        (describe(), describe(more=ERASURE), "shared"),
        (describe(more=ERASURE), describe(), "left"),
        (describe(more=ERASURE), describe(more=ERASURE.replace("k = 2", "k = 3")), "ceph_manual"),
        (describe(more=ERASURE), describe(more=ERASURE.replace("}", ', device_class = "hdd" }')), "ceph_manual"),
        (describe(more=ERASURE), describe(more=ERASURE + "size = 2"), "ceph_copies"),
        (describe(more=ERASURE), describe(more=ERASURE + "pg_num = 64"), "ceph_moves"),
    ],
)
def test_diff_gives_pool_settings_and_file_systems_their_risk(tmp_path: Path, old: str, new: str, risk: str) -> None:
    comparison = compare_views(
        workstation.load_view_from_text(old, tmp_path), workstation.load_view_from_text(new, tmp_path)
    )
    assert [change.risk for change in comparison.changes if change.effects] == [risk]
    assert comparison.run == ([] if risk == "left" else ["pve1", "pve2", "pve3"])


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("new", "risks", "run"),
    [
        (CONFIG.replace("8GiB", "6GiB"), ["shared"], ["pve1", "pve2", "pve3"]),
        (CONFIG.replace("8GiB", "8192MiB"), [], []),
        ("", ["left"], []),
    ],
)
def test_diff_needs_a_run_only_for_a_new_value_of_an_option(
    tmp_path: Path, new: str, risks: list[str], run: list[str]
) -> None:
    views = [workstation.load_view_from_text(describe(more=more), tmp_path) for more in (CONFIG, new)]
    comparison = compare_views(*views)
    assert [change.risk for change in comparison.changes if change.effects] == risks
    assert comparison.run == run


@pytest.mark.not_quick
def test_the_change_runbook_repeats_the_risks_of_pool_changes(tmp_path: Path) -> None:
    (tmp_path / "old.toml").write_text(describe_pool(""))
    (tmp_path / "new.toml").write_text(describe_pool('size = 2\ndevice_class = "ssd"\npg_autoscale_mode = "off"'))
    command = [sys.executable, "-m", "pvegen", "diff", "new.toml", "--against", "old.toml", "--runbook", "change"]
    subprocess.run(command, cwd=tmp_path, capture_output=True, check=True)
    size, device_class = (line for line in (tmp_path / "change/CHANGE.md").read_text().splitlines() if "risk" in line)
    assert "`ceph.pool[guests].size`: reduces redundancy" in size and "Ceph moves or copies its data" in device_class


@pytest.mark.not_quick
def test_the_runbook_lists_pool_settings_with_their_risk(tmp_path: Path) -> None:
    text = describe(more=SERVERS + FS + '[[ceph.pool]]\nname = "fast"\nsize = 2\ndevice_class = "ssd"\n' + ERASURE)
    ceph = extract_section(get_markdown(build_runbook(workstation.load_view_from_text(text, tmp_path))), "Ceph")
    assert "| `fast` | `size=2`, `device_class=ssd` |" in ceph and "reduces redundancy" in ceph and "moves data" in ceph
    assert "| `cold-data` | `k=2`, `m=2` |" in ceph
    assert "metadata server | guests, cold-data, fast, cold-metadata |" in ceph and "CephFS: `files`" in ceph


@pytest.mark.parametrize(
    ("more", "chapters"),
    [
        (CEPHFS, set()),
        ('[[ceph.pool]]\nname = "fast"\n', {"ceph-crush", "ceph-pools"}),
        (ERASURE, {"ceph-crush", "ceph-pools", "ceph-erasure"}),
        (CONFIG, {"ceph-config"}),
        (SERVERS + FS, {"ceph-crush", "cephfs"}),
        (SERVERS + FS + CEPHFS, {"ceph-crush", "cephfs", "cephfs-storages"}),
    ],
)
def test_a_script_has_only_the_ceph_code_that_it_uses(tmp_path: Path, more: str, chapters: set[str]) -> None:
    script = workstation.render_scripts(
        workstation.load_view_from_text(describe(more=more, nodes=NODES[:3]), tmp_path)
    )[0]
    names = {chapter.name for chapter in script.chapters if chapter.name.startswith("ceph")}
    assert names == {"ceph", "ceph-health", *chapters}


@pytest.mark.parametrize(("keys", "initial"), [("", "--data-pool cold-data"), ('data_pool = "cold-data"', None)])
def test_only_a_new_storage_gets_the_data_pool_of_its_metadata_pool(keys: str, initial: str | None) -> None:
    text = describe(ONE_EACH | {"pve4": ["D"]}, more=ERASURE + RBD.format(pool="cold-metadata") + keys)
    view = load_description_text("cluster.toml", text).view
    assert view is not None
    (step,) = plan_storage_step(view, load_builtin_target("pve-9"), view.nodes[0])
    (storage,) = step.values["storages"]
    assert storage.get("initial") == initial
    assert ("data-pool=cold-data" in storage["words"]) == (initial is None)
