"""Which pending SDN changes are the description's own, and which are drafts of others."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import write_files
from helpers.runtime_support import read_chapters, run_runtime

ACTIVE = {"ours": {"type": "simple", "mtu": 1400, "nodes": {"pve1": 1, "pve2": 1}}, "other": {"type": "simple"}}
OURS, OTHER = "simple: ours\n\tmtu 1400\n\tnodes pve2,pve1\n\n", "simple: other\n\n"
EXCLUSIVE = "exclusive_kinds=sdn/zones.cfg"
RECORDED = "echo object sdn/zones.cfg/other >$described_record"
CASES = {
    "reordered": (OTHER + OURS, "", []),
    "new zone": (OURS + OTHER + "simple: new\n", "", ["draft new"]),
    "new described zone": (OURS + OTHER + "simple: new\n", "described_sdn=sdn/zones.cfg/new", ["own new"]),
    "described option": (OURS.replace("pve2,", "") + OTHER, "", ["own ours"]),
    "undescribed option": (OURS.replace("1400", "1300") + OTHER, "", ["draft ours"]),
    "removed by others": (OURS, "", ["draft other"]),
    "deleted from the description": (OURS, RECORDED, ["own other"]),
    "removed from an exclusive table": (OURS, EXCLUSIVE, ["own other"]),
    "excepted": (OURS, f"{EXCLUSIVE} described_objects='except sdn/*/oth*'", ["draft other"]),
    "custom step": (OURS, "step=site-sdn", ["draft other"]),
}


def list_changes(folder: Path, files: dict[str, str], setup: str = "", awk: str = AWKS[0]) -> list[str]:
    write_files(folder / "sdn", {".running-config": json.dumps({"version": 1, "zones": {"ids": ACTIVE}})} | files)
    os.utime(folder / "sdn/.running-config", (1, 1))
    commands = f"""{read_chapters("sdn").replace("/etc/pve", str(folder))}
        step=sdn-running step_names=sdn state_dir={folder} described_objects='' described_sdn='sdn/zones.cfg/ours nodes'
        {setup}
        find_sdn_changes
        printf %s "$sdn_changes"
    """
    return run_runtime(commands, awk=awk, paths={"/etc/pve": folder}).replace("sdn/zones.cfg/", "").splitlines()


@pytest.mark.parametrize("name", CASES)
def test_only_a_change_that_the_description_asks_for_is_its_own(name: str, tmp_path: Path) -> None:
    zones, setup, expected = CASES[name]
    assert list_changes(tmp_path, {"zones.cfg": zones}, setup) == expected


@pytest.mark.parametrize("awk", AWKS)
def test_a_fabric_is_a_draft_and_an_ipam_needs_no_activation(awk: str, tmp_path: Path) -> None:
    files = {"zones.cfg": OURS, "fabrics.cfg": "ospf_fabric: a\n", "ipams.cfg": "netbox: a\n"}
    assert list_changes(tmp_path, files, awk=awk) == ["draft other", "draft sdn/fabrics.cfg"]


@pytest.mark.parametrize(
    ("setup", "is_noted"),
    [
        ("", True),
        ("sdn_drafts=''", False),
        ("makes=''", False),
        ("sdn_changes='own sdn/zones.cfg/ours'", False),
        ("planned_changes='change sdn change sdn/zones.cfg/ours'", False),
    ],
)
def test_drafts_are_noted_only_if_they_stay_pending(setup: str, is_noted: bool) -> None:
    commands = f"""{read_chapters("sdn")}
        call=apply makes=yes sdn_drafts=sdn/zones.cfg/other sdn_changes='' planned_changes=''
        filter_recorded_changes() {{ :; }}
        note() {{ echo "$1"; }}
        {setup}
        note_sdn_drafts
    """
    assert bool(run_runtime(commands)) == is_noted
