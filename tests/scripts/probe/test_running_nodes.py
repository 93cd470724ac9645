"""Tests that the description that `pvegen import` writes for a typical running node needs no change on that node.

Each file of tests/fixtures/running is one node:

    about      a summary of the node's setup
    target     the system (pve-9)
    [nics]     NAME = addresses; the default is eth0 with 10.0.0.251/24
    [files]    files written before the node boots; [late]: files written once it is up
    [pve]      the same below /etc/pve
    before     shell, run on the node once it is up
    links      link, address and route facts that replace the sandbox's, whose kernel has no bonds or VLANs
    says       text that the imported description must contain
    change     old and new text: a later edit of the description, which is then applied
    right      shell that succeeds after that
"""

from __future__ import annotations

import re
import tomllib
from pathlib import Path

import pytest
from sandbox import Sandbox, Switch

from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.probe.script import build_probe_script
from pvegen.targets import get_builtin_targets
from scripts import support

pytestmark = pytest.mark.sandbox

NODES = sorted((support.ROOT / "tests" / "fixtures" / "running").glob("*.toml"))
PROBE = build_probe_script()
CI = {"storage-below-a-mount-point", "way-to-its-own-network"}
"""The cases that CI runs on every submission."""
HOSTS = "127.0.0.1 localhost.localdomain localhost\n10.0.0.251 pve1.example.org pve1\n"


@pytest.mark.parametrize("path", [pytest.param(p, id=p.stem, marks=[pytest.mark.core] * (p.stem in CI)) for p in NODES])
def test_an_imported_description_matches_the_running_node(path: Path) -> None:
    case = tomllib.loads(path.read_text("utf-8"))
    files = {name: text.encode() for name, text in ({"/etc/hosts": HOSTS} | case.get("files", {})).items()}
    nics = case.get("nics", {"eth0": ["10.0.0.251/24"]})
    is_network_given = any(name.startswith("/etc/net") for name in files)
    with (
        Switch("10.0.0.1/24", "fd00:5::1/64", "fe80::1/64") as switch,
        Sandbox(
            case.get("target", "pve-9"), "pve1", nics, switch=switch, files=files, real_network=is_network_given
        ) as box,
    ):
        for tool in ("mount.nfs", "proxmox-backup-client", "vgs", "zfs", "iptables"):
            box.put(f"/usr/sbin/{tool}", "#!/bin/sh\n", 0o755)
        box.put("/usr/sbin/lvs", "#!/bin/sh\necho thin-pool\n", 0o755)
        for name, text in case.get("pve", {}).items():
            box.put(f"/etc/pve/{name}", text)
        box.run(case.get("before", ":")).check()
        for name, text in case.get("late", {}).items():
            box.put(name, text)
        facts = box.run(PROBE).check().stdout
        if "links" in case:
            others = [line for line in facts.splitlines() if not re.match("(link|address|route|lines) ", line)]
            facts = "\n".join([*others[:-1], *case["links"].splitlines(), "end\n"])
        text = commented_toml.dump_commented_toml(
            *import_cluster([parse_facts("pve1", facts.encode())], get_builtin_targets())
        )
        assert [words for words in case.get("says", []) if words not in text] == [], text
        if "change" in case:
            box.put(support.PLACE, support.build(support.replace_each(text, tuple(case["change"])))["pve1"], 0o755)
            support.apply(box).expect(0)
            box.run(case["right"]).check()
            return
        box.put(support.PLACE, support.build(text)["pve1"], 0o755)
        done = support.run(box, "check")
        assert done.status in ((0, 2) if "links" in case else (0,)), f"{done}\n{text}"
        found = [point.description for point in done.tap.todo()]
        assert [what for what in found if "running network" not in what] == [], f"{done}\n{text}"
