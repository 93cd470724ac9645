"""Storages: every type on every target, and that a second run never finds a difference, whatever PVE writes."""

from __future__ import annotations

import random
from pathlib import Path

import pytest
from helpers import pve_values
from helpers.storages_support import HEAD
from pve import sections

from pvegen import targets
from pvegen.describe.load import load_description
from pvegen.pve import storage as known
from pvegen.tables.storage.derivation import get_storage_server

TYPES = {
    "dir": 'path = "/srv/data"',
    "btrfs": 'path = "/srv/btrfs"',
    "lvm": 'vgname = "data"',
    "lvmthin": 'vgname = "data"\nthinpool = "thin"',
    "zfspool": 'pool = "tank/guests"',
    "nfs": 'server = "10.0.0.9"\nexport = "/srv/pve"',
    "cifs": 'server = "10.0.0.9"\nshare = "pve"',
    "iscsi": 'portal = "10.0.0.9"\ntarget = "iqn.2004-05.org.example:disks"',
    "rbd": 'pool = "guests"\nmonhost = ["10.0.0.21", "10.0.0.22"]',
    "cephfs": 'monhost = ["10.0.0.21"]',
    "pbs": 'server = "10.0.0.9"\ndatastore = "main"\nusername = "pve@pbs"',
    "iscsidirect": 'portal = "10.0.0.9"\ntarget = "iqn.2004-05.org.example:disks"',
    "zfs": 'portal = "10.0.0.9"\ntarget = "iqn.2004-05.org.example:zfs"\npool = "tank"\nblocksize = "16k"\niscsiprovider = "iet"',
    "nvmeof": 'portals = ["10.0.0.9", "[fd00::9]:4421"]\nsubsysnqn = "nqn.2014-08.org.example:disks"',
    "esxi": 'server = "10.0.0.9"\nusername = "root"',
}
"""The required keys of each storage type."""
UNSUPPORTED_TYPES = {
    "alt-p8": {"btrfs", "cifs", "cephfs", "pbs", "esxi", "nvmeof"},
    "alt-p8-pve5": {"btrfs", "cifs", "cephfs", "pbs", "esxi", "nvmeof"},
    "alt-p9": {"btrfs", "esxi", "nvmeof"},
    "alt-p10": {"esxi", "nvmeof"},
    "pve-8": {"nvmeof"},
    "pve-7": {"esxi", "nvmeof"},
    "pve-6": {"btrfs", "esxi", "nvmeof"},
}
"""The storage types that each target does not support."""


@pytest.mark.parametrize(
    ("kind", "more", "found"),
    [
        ("nfs", "", ("10.0.0.9", 2049)),
        ("nfs", 'options = "vers=4.2,port=2050"', ("10.0.0.9", 2050)),
        ("nfs", 'options = "mountport=2050"', ("10.0.0.9", 2049)),
        ("pbs", "port = 8008", ("10.0.0.9", 8008)),
        ("esxi", "", ("10.0.0.9", 443)),
        ("dir", "", None),
    ],
)
def test_storage_server_address_and_port_follow_the_mount_settings(
    kind: str, more: str, found: tuple[str, int] | None, tmp_path: Path
) -> None:
    path = tmp_path / "x.toml"
    text = f'{HEAD.format(target="pve-9")}[[storage]]\nid = "data"\ntype = "{kind}"\n{TYPES[kind]}\n{more}\n'
    path.write_text(text, "utf-8")
    view = load_description(path).view
    assert view is not None and get_storage_server(view.description.storage[0]) == found


def test_tests_cover_every_storage_type() -> None:
    assert TYPES.keys() == known.TYPES.keys()


@pytest.mark.not_quick
@pytest.mark.parametrize("name", targets.list_builtin_target_names())
def test_every_target_accepts_each_storage_type_or_rejects_it_at_its_line(name: str, tmp_path: Path) -> None:
    path = tmp_path / "x.toml"
    for kind, needs in TYPES.items():
        path.write_text(f'{HEAD.format(target=name)}[[storage]]\nid = "data"\ntype = "{kind}"\n{needs}\n', "utf-8")
        found = [(m.code, m.path) for m in load_description(path).diagnostics if not m.is_warning]
        wanted = [("PVE605", ("storage", 0, "type"))] if kind in UNSUPPORTED_TYPES.get(name, set()) else []
        assert found == wanted, kind


# Optional settings of any storage. Each one is included at random.
OPTIONAL_SETTINGS = {
    "content": 'content = ["rootdir", "images"]', "nodes": 'nodes = ["pve2", "pve1"]', "disable": "disable = true",
    "on": "disable = false", "keep": "keep_last = 3\nkeep_weekly = 2\nkeep_daily = 7",
}  # fmt: skip


def render_storage_cfg(storages: list[dict[str, str]], chance: random.Random) -> str:
    """Returns storage.cfg with these storages and some undescribed ones, after several rewrites by PVE."""
    found = {
        "local": {"": "dir", "path": "/var/lib/vz", "content": "iso,vztmpl,backup"},
        "old": {"": "dir", "path": "/old"},
    }
    for storage in storages:
        # `set` with an empty value or 0 is the same as omitting the option.
        words = pve_values.decode_arguments([*storage["fixed"], *storage["words"]])
        found[storage["id"]] = {"": storage["type"]} | {
            k: v for k, v in words.items() if v and (k, v) != ("disable", "0")
        }
    for _ in range(chance.randrange(1, 4)):
        text = sections.format_sections(found, "storage", chance)
        found = sections.read(text)
    return text


@pytest.mark.not_quick
def test_a_second_run_never_finds_a_difference(tmp_path: Path) -> None:
    chance = random.Random("storage")
    cases, shell = [], ""
    for number in range(40):
        names = chance.sample(sorted(TYPES), 4)
        text = HEAD.format(target="pve-9")
        for kind in names:
            more = [line for key, line in OPTIONAL_SETTINGS.items() if key != "content" and chance.random() < 0.5]
            if "disable = true" in more and "disable = false" in more:
                more.remove("disable = true")
            text += f'[[storage]]\nid = "{kind}-1"\ntype = "{kind}"\n{TYPES[kind]}\n' + "\n".join(more) + "\n"
        storages = pve_values.plan_step_values(text)["storage"]["storages"]
        folder = tmp_path / str(number)
        folder.mkdir()
        (folder / "storage.cfg").write_text(render_storage_cfg(storages, chance), "utf-8")
        cases += [(folder, f"storage/{one['id']}", [*one["fixed"], *one["words"]]) for one in storages]
        shell = shell or pve_values.extract_functions(text)
    assert pve_values.list_differences(shell, cases) == []


@pytest.mark.not_quick
def test_each_difference_is_found(tmp_path: Path) -> None:
    """Runs the same comparison with changed values, to show that it can fail."""
    text = HEAD.format(target="pve-9")
    text += f'[[storage]]\nid = "backup"\ntype = "nfs"\n{TYPES["nfs"]}\nnodes = ["pve1"]\ncontent = ["images"]\nkeep_last = 3\n'
    (one,) = pve_values.plan_step_values(text)["storage"]["storages"]
    good = render_storage_cfg([one], random.Random(1))
    changes = {
        "\tserver 10.0.0.9\n": "\tserver 10.0.0.8\n",
        "\tnodes pve1\n": "",
        "keep-last=3": "keep-last=4",
        "\tcontent images\n": "\tcontent images,iso\n",
    }
    cases = []
    for number, (old, new) in enumerate(changes.items()):
        assert old in good
        (tmp_path / str(number)).mkdir()
        (tmp_path / str(number) / "storage.cfg").write_text(good.replace(old, new), "utf-8")
        cases.append((tmp_path / str(number), "storage/backup", [*one["fixed"], *one["words"]]))
    found = pve_values.list_differences(pve_values.extract_functions(text), cases)
    changed = {"server=10.0.0.8": "server=10.0.0.9", "nodes=": "nodes=pve1", "prune-backups=keep-last=4": "prune-backups=keep-last=3",
               "content=images,iso": "content=images"}  # fmt: skip
    assert found == [line for old, new in changed.items() for line in (f"storage/backup: -{old}", f"+{new}")]


EQUIVALENT_VALUES = {
    "storage.cfg": {
        "storage/data": ("dir: data\n\tpath /srv/data\n\tis_mountpoint /srv/data\n", "is_mountpoint=1"),
        "storage/many": ("rbd: many\n\tmonhost 10.0.0.2;10.0.0.1, 10.0.0.3\n", "monhost=10.0.0.1,10.0.0.2,10.0.0.3"),
        "storage/old": ("nfs: old\n\tmaxfiles 3\n", "prune-backups+=keep-last=3"),
        "storage/all": ("nfs:all\n\tmaxfiles 0\n", "prune-backups=keep-all=1"),
        "storage/zero": ("NFS: zero\n  prune-backups keep-last=0,keep-daily=0\n", "prune-backups=keep-all=1"),
        "storage/pbs": ("pbs: pbs\n\tfingerprint ab:cd\n", "fingerprint=AB:CD"),
    },
    "jobs.cfg": {
        "job/work": ("vzdump: work\n\tschedule mon..fri 2:00\n", "schedule=mon,tue,wed,thu,fri 02:00"),
        "job/week": ("vzdump: week\n\tschedule mon..sun 21:00\n\tstorage data\n", "schedule=21:00"),
        "job/short": ("vzdump: short\n\tschedule sat 21:00\n", "mode=snapshot"),
        "job/on": ("vzdump: on\n\tschedule sat 21:00\n", "enabled=1"),
    },
    "ha/groups.cfg": {"ha/groups.cfg/web": ("group: web\n\tnodes pve2,pve1:2\n", "nodes=pve1:2,pve2")},
    "vzdump.cron": {"cron/1": ("0 2 * * 1-5  root vzdump 101 100 --storage data\n", "vmid=100,101")},
}
"""Stored values that are spelled differently from the wanted ones but mean the same."""


@pytest.mark.not_quick
def test_equivalent_values_are_not_reported_as_differences(tmp_path: Path) -> None:
    cases = []
    for file, things in EQUIVALENT_VALUES.items():
        (tmp_path / file).parent.mkdir(exist_ok=True)
        (tmp_path / file).write_text("\n".join(text for text, _ in things.values()), "utf-8")
        cases += [(tmp_path, thing, [word]) for thing, (_, word) in things.items()]
    shell = pve_values.extract_functions(
        HEAD.format(target="pve-6") + '[[backup]]\nid = "nightly"\nstorage = "local"\ntime = "21:00"\nkeep_last = 1\n'
    )
    assert pve_values.list_differences(shell, cases) == []
