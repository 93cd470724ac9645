"""Tests [[dataset]] on the workstation: errors, the order of the step, `diff` and `import`."""

from __future__ import annotations

import re
import tomllib
from pathlib import Path

import pytest
from helpers import workstation
from helpers.diff_support import compare_views
from helpers.import_facts_support import extend_facts, import_as_toml
from scripts.disks_support import format_dataset_table, format_pool_table
from scripts.support import load_view

from pvegen.describe.load import load_description_text
from pvegen.probe.script import build_probe_script
from pvegen.tables.datasets.model import PROPERTIES
from pvegen.tables.datasets.plan import plan_datasets_step
from pvegen.targets import load_builtin_target

NODES = workstation.describe_small_cluster(target="pve-9", nodes=("pve1", "pve2"))
STORAGE = '[[storage]]\nid = "guests"\ntype = "zfspool"\npool = "{}"\n'
MEDIA = format_dataset_table("tank/media")
TANK = format_pool_table("zfs", "tank", "a", raidlevel="single", compression="lz4")


@pytest.mark.parametrize(
    ("tables", "codes"),
    [
        (format_dataset_table("rpool/media", quota="none", special_small_blocks=0), []),
        (format_dataset_table("tank/ROOT") + format_dataset_table("tank/vm-images"), []),
        (format_dataset_table("/tank/media"), ["PVE511"]),
        (format_dataset_table("tank/.."), ["PVE511"]),
        (format_dataset_table("rpool"), ["PVE512"]),
        (format_dataset_table("rpool/ROOT/pve-1"), ["PVE512"]),
        (format_dataset_table("tank/subvol-100-disk-0/a"), ["PVE513"]),
        (MEDIA + 'recordsize = "100K"\n', ["PVE514"]),
        (MEDIA + "recordsize = 0\n", ["PVE514"]),
        (MEDIA + "quota = 500\n", ["PVE515"]),
        (TANK + format_dataset_table("tank", compression="zstd"), ["PVE516"]),
        (TANK + format_dataset_table("tank", compression="zstd", nodes=["pve1"]), []),
    ],
    ids=lambda value: "-".join(value) or "valid" if isinstance(value, list) else "",
)
def test_invalid_datasets_are_reported_at_build_time(tables: str, codes: list[str]) -> None:
    diagnostics = load_description_text("cluster.toml", NODES + tables).diagnostics
    assert [one.code for one in diagnostics if not one.is_warning] == codes


@pytest.mark.parametrize(
    ("tables", "expected"),
    [
        (format_dataset_table("tank/a/b/c") + format_dataset_table("tank/a"), ["tank/a", "(tank/a/b)", "tank/a/b/c"]),
        (STORAGE.format("tank/a/guests"), ["(tank/a)", "(tank/a/guests)"]),
        (STORAGE.format("tank/media") + MEDIA, ["tank/media"]),
        (STORAGE.format("tank/guests") + 'nodes = ["pve2"]\n' + MEDIA + 'nodes = ["pve2"]\n', []),
        (STORAGE.format("tank/guests") + "disable = true\n", []),
        (STORAGE.format("rpool/data"), []),
    ],
    ids=["parents", "storage", "described storage", "other node", "disabled", "installer"],
)
def test_parents_and_the_datasets_of_storages_are_implied(tables: str, expected: list[str]) -> None:
    view = load_view(NODES + tables)
    steps = plan_datasets_step(view, load_builtin_target("pve-9"), view.nodes[0])
    datasets = [dataset for step in steps for dataset in step.values["datasets"]]
    assert [f"({one['name']})" if one["is_implied"] else one["name"] for one in datasets] == expected


@pytest.mark.parametrize(
    ("old", "new", "risk"),
    [
        ("", MEDIA, "dataset"),
        (MEDIA + "atime = true\n", MEDIA + "atime = false\n", "dataset"),
        (MEDIA + "atime = true\n", MEDIA, "left"),
        (MEDIA + format_dataset_table("tank/other"), MEDIA, "left"),
        (MEDIA, "", "left"),
    ],
    ids=["new dataset", "other value", "deleted property", "deleted dataset", "deleted table"],
)
def test_diff_says_that_deleted_datasets_and_properties_stay(tmp_path: Path, old: str, new: str, risk: str) -> None:
    views = (workstation.load_view_from_text(NODES + tables, tmp_path) for tables in (old, new))
    (change,) = compare_views(*views).changes
    assert [effect.risk for effect in change.effects] == [risk]


def test_import_writes_values_as_a_description_has_them() -> None:
    values = ("quota 1610612736", "refquota none", "special_small_blocks 0", "recordsize 512", "acltype posixacl")
    facts = extend_facts("dataset tank/b", *(f"dataset tank/a {value}" for value in values))
    properties = {
        "quota": "1536M",
        "refquota": "none",
        "special_small_blocks": 0,
        "recordsize": 512,
        "acltype": "posix",
    }
    assert tomllib.loads(import_as_toml(facts))["dataset"] == [{"name": "tank/a", **properties}, {"name": "tank/b"}]


def test_the_probe_reads_the_values_of_exactly_the_describable_properties() -> None:
    (pattern,) = re.findall(r"(?m)^ *(compression \| .*)\)$", build_probe_script())
    assert set(pattern.split(" | ")) == set(PROPERTIES)
