"""Tests the readers of the member list, the votes and corosync.conf."""

from __future__ import annotations

import json
import random
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import run_library, write_files

MEMBERS = """{
"nodename": "pve1",
"version": 7,
"cluster": { "name": "lab", "version": 3, "nodes": 3, "quorate": 1 },
"nodelist": {
  "pve1": { "id": 1, "online": 1, "ip": "fd00::1"},
  "pve10": { "id": 2, "online": 0},
  "01": { "id": 3, "online": 1, "ip": "10.0.0.3"}
  }
}
"""
VOTES = """Expected votes:   3
Highest expected: 4
Total votes:      1
Quorum:           2 Activity blocked
Flags:            Qdevice

    Nodeid      Votes    Qdevice Name
0x00000001          1  NA,NV,NMW 10.0.0.1 (local)
0x00000000          0            Qdevice (votes 1)
"""
COROSYNC = """nodelist {
  node {
    name: pve1 # the first
    quorum_votes: 2
    ring0_addr: fd00::
  }
  node {
    quorum_votes: 1
    name: pve2
  }
}
quorum {
  device {
    net {
      host: 10.0.0.9
    }
    votes: 1
  }
  expected_votes: 4
}
totem {
  cluster_name: lab
  key: secret
  interface {
    linknumber: 0
  }
  # token: 1
  token_coefficient: 125
}"""


@pytest.mark.parametrize("awk", AWKS)
def test_any_member_list_gives_its_records(awk: str) -> None:
    for seed in range(8):
        dice = random.Random(seed)
        names = dice.sample(["pve1", "pve10", "cluster", "nodelist", "online", "quorate", "ip", "7"], seed + 1)
        nodes = {
            name: {"id": number, "online": dice.randrange(2)} | dice.choice([{}, {"ip": f"fd00::{number}"}])
            for number, name in enumerate(names, 1)
        }
        cluster = {"name": dice.choice(names), "version": 99, "nodes": len(nodes), "quorate": dice.randrange(2)}
        view = {"nodename": names[0], "version": seed, "cluster": cluster, "nodelist": nodes}
        text = json.dumps(view, indent=dice.choice([None, 1, "\t"]))
        overlap = text[-dice.randrange(1, 60) :]
        assert run_library("parse_members", text + dice.choice(["", overlap]), awk=awk) == [
            f"version {seed}",
            f"cluster {cluster['name']} {cluster['quorate']}",
            *(f"node {name} {one['id']} {one['online']} {one.get('ip', '-')}" for name, one in nodes.items()),
        ], seed


@pytest.mark.parametrize(
    ("question", "answer"),
    [
        ("has_quorum && has_quorum lab && ! has_quorum la && echo yes", ["yes"]),
        ("is_up pve1 && ! is_up pve10 && ! is_up pve && ! is_up 1 && echo yes", ["yes"]),
        ("list_member_nodes; list_member_nodes offline", ["pve1", "pve10", "01", "pve10"]),
        ("list_member_nodes online", ["pve1", "01"]),
        ("get_member_address pve1; get_member_address pve10", ["fd00::1"]),
    ],
    ids=lambda value: value.split()[0] if isinstance(value, str) else "",
)
def test_questions_about_members_compare_whole_names(tmp_path: Path, question: str, answer: list[str]) -> None:
    assert run_library(question, pve=write_files(tmp_path, {".members": MEMBERS})) == answer


def test_there_is_no_quorum_outside_a_cluster_or_without_pmxcfs(tmp_path: Path) -> None:
    assert run_library("read_members || has_quorum || echo no") == ["no"]
    for text in ('{\n"nodename": "pve1",\n"version": 0\n}\n', MEMBERS.replace('"quorate": 1', '"quorate": 0')):
        assert run_library("has_quorum || echo no", pve=write_files(tmp_path, {".members": text})) == ["no"]


@pytest.mark.parametrize("awk", AWKS)
def test_votes_are_read_with_and_without_a_qdevice(awk: str) -> None:
    assert run_library("parse_votes", VOTES, awk=awk) == [
        "expected 3", "total 1", "quorum 2", "own 1 NA,NV,NMW", "qdevice 0",
    ]  # fmt: skip
    assert run_library("parse_votes", "   1   2 NR1 (local)\n   2   1 pve2\n", awk=awk) == ["own 2 -"]


def test_link_states_are_read_from_the_statistics() -> None:
    text = "stats.knet.node2.link1.connected (u8) = 0\nstats.knet.node2.link1.enabled (u8) = 1\n"
    assert run_library("parse_link_states", text + "stats.knet.node12.link0.connected (u8) = 1\n") == [
        "2 1 0",
        "12 0 1",
    ]


def test_corosync_conf_is_read_without_its_key() -> None:
    names = " ".join(f'"$corosync_{name}"' for name in ("cluster", "nodes", "votes", "qdevice", "links", "options"))
    assert run_library(f"load_corosync_conf; printf '%s\\n' {names}", COROSYNC) == [
        "lab", "pve1 pve2", "3", "10.0.0.9", "pve1 0 fd00::", "",
        "device votes 1", "quorum expected_votes 4", "interface linknumber 0", "totem token_coefficient 125", "",
    ]  # fmt: skip


def test_a_corosync_option_is_found_only_in_its_section() -> None:
    assert run_library("get_corosync_option totem token_coefficient", COROSYNC) == ["125"]
    assert run_library("get_corosync_option totem linknumber || echo unset", COROSYNC) == ["unset"]
