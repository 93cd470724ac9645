"""Tests the reader of section files, and the records of storages, replication jobs and HA that are based on it."""

from __future__ import annotations

import json
import random
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import run_library, write_files


def generate_sections(dice: random.Random) -> tuple[str, list[str]]:
    """Returns a section file in spellings that PVE::SectionConfig accepts, and its records."""
    lines, records = [], []
    for number in range(60):
        kind, name = dice.choice(["dir", "realm-sync", "vm", "id"]), dice.choice(["", "a-", "z-fd00::"]) + str(number)
        if kind == "id":
            name = f"map{number}"
        lines.append(
            name if kind == "id" else f"{dice.choice([kind, kind.upper()])}:{dice.choice(['', ' ', '  '])}{name}"
        )
        records.append(f"{name} {kind}")
        for key in dice.sample(["shared", "nodes", "comment", "prune-backups"], dice.randrange(5)):
            value = dice.choice(["", "0", "a,b", "dir: x", "two  words # \\t 'q'"])
            lines += dice.choice(
                [[], [], ["# dir: no"], ["\t#shared 1"], [" \t"], ["stray words"], ["stray"] * (kind != "id")]
            )
            lines.append(dice.choice(["\t", "   "]) + key + dice.choice([" ", "\t "]) + value)
            records.append(f"{name} {kind} {key} {value or 1}")
        lines += dice.choice([[""], ["", ""], ["", "\tshared 1", ""]])
    return "\n".join(line + (dice.choice(["", " ", "\r"]) if line else "") for line in lines), records


@pytest.mark.parametrize("awk", AWKS)
def test_every_spelling_of_a_section_file_gives_the_same_records(tmp_path: Path, awk: str) -> None:
    for seed in range(5):
        text, records = generate_sections(random.Random(seed))
        pve = write_files(tmp_path, {"a.cfg": text})
        assert run_library("read_sections /etc/pve/a.cfg", pve=pve, awk=awk) == records, seed


def test_a_section_without_an_id_is_named_after_its_type(tmp_path: Path) -> None:
    pve = write_files(tmp_path, {"status.cfg": "graphite:\n\tport 1\n"})
    assert run_library("read_sections /etc/pve/status.cfg", pve=pve)[1] == "graphite graphite port 1"


def test_missing_files_have_no_records_but_the_local_storage() -> None:
    commands = "read_sections /etc/pve/a.cfg && read_replication_jobs && read_ha_resources && ! has_ha && read_storages"
    assert run_library(commands) == ["local dir 0 1 -"]


@pytest.mark.parametrize("awk", AWKS)
def test_storages_are_shared_by_type_or_by_option_with_or_without_a_value(awk: str) -> None:
    text = "lvm: bare\n\tshared\n\nlvm: one\n\tshared 1\n\tnodes a;b c\n\nlvm: zero\n\tshared 0\n\tdisable\n\n"
    text += "nfs: nas\n\tshared 0\n\ndir: local\n\tnodes a\n"
    assert run_library("parse_storages", text, awk=awk) == [
        "bare lvm 1 1 -", "one lvm 1 1 a,b,c", "zero lvm 0 0 -", "nas nfs 1 1 -", "local dir 0 1 -",
    ]  # fmt: skip


def test_replication_targets_belong_to_exactly_one_guest(tmp_path: Path) -> None:
    text = "local: 100-0\n\ttarget a\n\nlocal: 1000-0\n\ttarget b\n\nlocal: 100-1\n\tdisable\n\ttarget c\n"
    assert run_library("list_replication_targets 100", pve=write_files(tmp_path, {"replication.cfg": text})) == [
        "a",
        "c",
    ]


@pytest.mark.parametrize("awk", AWKS)
def test_an_ha_resource_is_started_unless_another_state_is_requested(tmp_path: Path, awk: str) -> None:
    text = "vm: 100\n\nct:101\n\tstate enabled\n\tgroup web\n\nvm: 102\n\tstate ignored\n"
    commands = "read_ha_resources; for id in 10 100 101 102; do ! is_ha_guest $id || echo $id; done"
    assert run_library(commands, pve=write_files(tmp_path, {"ha/resources.cfg": text}), awk=awk) == [
        "vm:100 started -", "ct:101 started web", "vm:102 ignored -", "100", "101",
    ]  # fmt: skip


@pytest.mark.parametrize("awk", AWKS)
def test_the_ha_status_gives_one_record_for_each_service_in_any_key_order(tmp_path: Path, awk: str) -> None:
    dice, services, records = random.Random(1), {}, []
    for number in range(100, 140):
        values = {"node": f"pve{number % 3}", "state": dice.choice(["started", "error", "migrate"])}
        values |= dice.choice([{}, {"target": "pve9"}]) | {"uid": f"a/b+{number}"}
        records.append(
            " ".join([f"vm:{number}", *(values.get(key, "-") for key in ("node", "state", "target", "uid"))])
        )
        services[f"vm:{number}"] = dict(dice.sample([*values.items(), ("cmd", ["stop", "node"])], len(values) + 1))
    status = {"service_status": services, "node_status": {"pve1": "maintenance"}}
    files = {"ha/manager_status": json.dumps(status), "nodes/pve1/lrm_status": '{"results":{},"mode":"restart"}'}
    found = run_library("read_ha_services; read_ha_nodes; get_lrm_mode pve1", pve=write_files(tmp_path, files), awk=awk)
    assert found == [*records, "pve1 maintenance", "restart"]


def test_an_incomplete_ha_status_is_an_error(tmp_path: Path) -> None:
    pve = write_files(tmp_path, {"ha/manager_status": '{"service_status":{"vm:1":{"node":"a"}'})
    assert run_library("read_ha_services || echo failed", pve=pve) == ["failed"]


def test_several_files_are_read_together_and_a_section_ends_with_its_file(tmp_path: Path) -> None:
    pve = write_files(tmp_path, {"a.cfg": "dir: one\n\tpath /one", "ha/b.cfg": "\tstray 1\nvm: 100\n"})
    records = run_library("read_section_files a.cfg missing.cfg ha/b.cfg", pve=pve)
    assert records == ["a.cfg one dir", "a.cfg one dir path /one", "ha/b.cfg 100 vm"]
    assert run_library("read_section_files missing.cfg", "dir: input\n", pve=pve) == []
