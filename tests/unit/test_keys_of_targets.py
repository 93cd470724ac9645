"""Each key of the description on each target: honoured, or a clear error at its line.

Every key of the model stands in one of two places here: in EVERYWHERE, which every target builds, or in ASKED,
which names what a target has to have for it. One that stands in neither is stated by its own example.
"""

from __future__ import annotations

import tomllib
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from pvegen import targets
from pvegen.describe.load import load_description
from pvegen.describe.model.acme import AcmeDomain, NodeAcme
from pvegen.describe.model.ceph import Ceph, CephFs, CephPool
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.disks import Directory, LvmThin, Zfs
from pvegen.describe.model.install import Install
from pvegen.describe.model.lookup import list_tables
from pvegen.describe.model.node import Node
from pvegen.describe.model.packages import Packages
from pvegen.pve import acme, disks
from pvegen.pve.storage import CEPH_MADE_SINCE
from pvegen.pve.versions import target_lacks_feature
from pvegen.targets import Target

NAMES = targets.list_builtin_target_names()
MODES = ["active-backup", "802.3ad", "balance-rr", "balance-xor", "broadcast", "balance-tlb", "balance-alb"]

EVERYWHERE = Path(__file__).with_name("every_key.toml").read_text("utf-8")


class Asked(NamedTuple):
    """A key that a target may not honour.

    lines: what is put behind a line of EVERYWHERE, the key's own marked with HERE; code: the mistake of a target without;
    has: whether a target honours it.
    """

    behind: str
    lines: str
    code: str
    has: Callable[[Target], bool]


HERE = "# here"


def aware(system: Target) -> bool:
    return bool(system.network["vlan_aware"])


CEPH = "\n".join([
    f"ceph_disks = {Node.KEYS['ceph_disks'].example}", f"[ceph] {HERE}", 'network = "10.0.0.0/24"',
    'cluster_network = "10.8.0.0/24"', 'monitors = ["pve1"]', 'managers = ["pve1", "pve2"]', 'pools = ["guests"]',
    'metadata_servers = ["pve1"]', "[[ceph.fs]]", 'name = "cephfs"',
    "[[ceph.pool]]", *(f"{name} = {key.example}" for name, key in CephPool.KEYS.items()),
])  # fmt: skip
ACME = "\n".join(f"{name} = {key.example}" for name, key in NodeAcme.KEYS.items())


def format_example_table(kind: type[Table]) -> str:
    """Returns a table of a node in which each key has its example value."""
    lines = (f"{name} = {key.example}" for name, key in kind.KEYS.items())
    return "\n".join([f"[[node.{kind.__name__.lower()}]] {HERE}", *lines])


ASKED = {
    "cluster.token_coefficient": [
        Asked("[cluster]", f"token_coefficient = 200 {HERE}", "PVE509", lambda one: bool(one.corosync["token_coefficient_from"]))
    ],
    "cluster.join": [Asked("[cluster]", f'join = "api" {HERE}', "PVE510", lambda one: bool(one.pvecm["api"]))],
    "link.number": [
        Asked("number = 0", f'[[link]]\nnetwork = "fd00:1::/64"\nnumber = {n} {HERE}', "PVE503", lambda one, n=n: one.corosync["links"] > n)  # type: ignore[misc]
        for n in (1, 7)
    ],
    "link.priority": [Asked("number = 0", f"priority = 20 {HERE}", "PVE505", lambda one: bool(one.pvecm["priority"]))],
    "qdevice.address": [
        Asked("format = 1", f'[qdevice]\naddress = "10.0.0.9" {HERE}', "PVE540", lambda one: not target_lacks_feature(one, "5.4"))
    ],
    "node.custom_certificate": [
        Asked('joins = "pve1"', f"custom_certificate = true {HERE}", "PVE606", lambda one: not target_lacks_feature(one, "5.2"))
    ],
    "network.vlan_aware": [Asked("[network]", f"vlan_aware = true {HERE}", "PVE506", aware)],
    "network.vlans": [Asked("[network]", f'vlan_aware = true {HERE}\nvlans = "10 20-29"', "PVE506", aware)],
    "node.vlan_aware": [Asked('address = "10.0.0.2/24"', f"vlan_aware = true {HERE}", "PVE506", aware)],
    "node.vlans": [Asked('address = "10.0.0.2/24"', f'vlan_aware = true {HERE}\nvlans = "10 20-29"', "PVE506", aware)],
    "bridge.vlan_aware": [Asked('port = "eth4"', f"vlan_aware = true {HERE}", "PVE506", aware)],
    "bridge.vlans": [Asked('port = "eth4"', f'vlan_aware = true {HERE}\nvlans = "10 20-29"', "PVE506", aware)],
    **{
        f"packages.{name}": [
            Asked("format = 1", f"[packages]\n{name} = {Packages.KEYS[name].example} {HERE}", "PVE821", lambda one: one.packages["form"] != "rpm")
        ]
        for name in Packages.KEYS
        if name != "system"
    },
    **{
        key: [Asked('joins = "pve1"', CEPH, "PVE841", lambda one: not target_lacks_feature(one, CEPH_MADE_SINCE))]
        for key in ("node.ceph_disks", *(f"{kind.__name__.lower()}.{name}" for kind in (Ceph, CephPool, CephFs) for name, key in kind.KEYS.items() if not key.many))
    },
    **{
        f"{kind.__name__.lower()}.{name}": [
            Asked('joins = "pve1"', format_example_table(kind), "PVE863", lambda one: not target_lacks_feature(one, disks.SINCE))
        ]
        for kind in (Zfs, LvmThin, Directory)
        for name in kind.KEYS
    },
    **{
        f"nodeacme.{name}": [
            Asked('joins = "pve1"', f"[node.acme] {HERE}\n{ACME}", "PVE606", lambda one: not target_lacks_feature(one, acme.SINCE))
        ]
        for name in NodeAcme.KEYS
    },
    **{
        f"acmedomain.{name}": [
            Asked('joins = "pve1"', format_example_table(AcmeDomain), "PVE606", lambda one: not target_lacks_feature(one, acme.PLUGINS_SINCE))
        ]
        for name in AcmeDomain.KEYS
    },
    # Answers of Proxmox VE's installer.
    **{
        f"install.{name}": [
            Asked("format = 1", f"[install] {HERE}\n{name} = {key.example}", "PVE800", lambda one: bool(one.release["answers_from"]))
        ]
        for name, key in Install.KEYS.items()
    },
}  # fmt: skip


def everywhere(name: str) -> str:
    return _with_examples(EVERYWHERE).replace('target = "alt-p11"', f'target = "{name}"')


@cache
def _with_examples(text: str) -> str:
    """The description with every key that it lacks and no target refuses, by the key's own example."""
    decided = {*stated_keys(Description, tomllib.loads(text)), *ASKED}
    for header, kind, _ in list_tables():
        if header.strip("[]").partition(".")[0] in OF_CLUSTER:
            continue
        for name, key in kind.KEYS.items():
            full = f"{kind.__name__.lower()}.{name}"
            if full not in decided and not isinstance(key.kind, type):
                assert f"{header}\n" in text, f"every_key.toml has no {header}"
                text = text.replace(f"{header}\n", f"{header}\n{name} = {key.example}\n", 1)
                decided.add(full)
    return text


def errors(folder: Path, text: str) -> list[tuple[str, str]]:
    """Code and line of each error of a description."""
    path = folder / "x.toml"
    path.write_text(text, encoding="utf-8")
    lines = text.splitlines()
    return [
        (mistake.code, lines[mistake.source.locate(mistake.path, mistake.part).line - 1])
        for mistake in load_description(path).mistakes
        if not mistake.is_warning
    ]


# What belongs to the whole cluster depends on types and versions of its own: test_storages.py and its like.
OF_CLUSTER = {
    "storage", "realm", "role", "group", "user", "token", "pool", "acl", "datacenter", "backup", "firewall",
    "mapping", "metrics", "notifications", "ha", "replication", "sdn", "acme",
}  # fmt: skip


def model_keys(table: type[Table]) -> Iterator[str]:
    """Every key that holds a value, with its table's name; tables within are gone through."""
    for name, key in table.KEYS.items():
        if table is Description and name in OF_CLUSTER:
            continue
        if isinstance(key.kind, type) and issubclass(key.kind, Table):
            yield from model_keys(key.kind)
        else:
            yield f"{table.__name__.lower()}.{name}"


def stated_keys(table: type[Table], data: dict[str, Any]) -> Iterator[str]:
    """The same of what a description states."""
    for name, value in data.items():
        kind = table.KEYS[name].kind
        if isinstance(kind, type) and issubclass(kind, Table):
            for item in value if isinstance(value, list) else [value]:
                yield from stated_keys(kind, item)
        else:
            yield f"{table.__name__.lower()}.{name}"


def test_every_key_is_decided_upon() -> None:
    """A new key is either honoured by every target or refused on those that have it not."""
    assert set(stated_keys(Description, tomllib.loads(everywhere("alt-p8")))) | ASKED.keys() == set(
        model_keys(Description)
    )


@pytest.mark.parametrize("name", NAMES)
def test_every_target_honours_what_is_stated_everywhere(name: str, tmp_path: Path) -> None:
    assert errors(tmp_path, everywhere(name)) == []


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("name", NAMES)
def test_every_target_has_every_mode_of_bonds(name: str, mode: str, tmp_path: Path) -> None:
    text = everywhere(name).replace('mode = "802.3ad"', f'mode = "{mode}"').replace('hash_policy = "layer3+4"\n', "")
    assert errors(tmp_path, text) == []


@pytest.mark.parametrize("key", ASKED)
@pytest.mark.parametrize("name", NAMES)
def test_a_key_is_honoured_or_refused_at_its_line(name: str, key: str, tmp_path: Path) -> None:
    for behind, lines, code, has in ASKED[key]:
        text = everywhere(name).replace(behind, f"{behind}\n{lines}")
        wanted = (
            []
            if has(targets.load_builtin_target(name))
            else [(code, line) for line in text.splitlines() if line.endswith(HERE)]
        )
        assert [found for found in errors(tmp_path, text) if found[0] == code] == wanted, lines


def test_what_is_asked_is_had_by_some_target_and_not_by_another() -> None:
    """Else it would say nothing of either."""
    for key, cases in ASKED.items():
        for asked in cases:
            assert {asked.has(targets.load_builtin_target(name)) for name in NAMES} == {True, False}, key
