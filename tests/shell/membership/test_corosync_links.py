"""The shell reader of corosync's link addresses agrees with the Python one, in any spelling of the file."""

from __future__ import annotations

import random
from pathlib import Path

import pytest
from helpers import workstation
from helpers.awk_support import AWKS
from helpers.runtime_support import run_runtime

from pvegen.probe.corosync import parse_corosync_conf

READER = (workstation.ROOT / "snippets/shared/corosync.sh").read_text("utf-8")


def generate_lines(dice: random.Random) -> list[str]:
    lines = ["totem {", "cluster_name: office", "interface {", "linknumber: 0", "}", "}", "nodelist {"]
    for number in range(1, dice.randint(2, 5)):
        links = [0, *dice.sample(range(1, 8), dice.randint(0, 2))]
        addresses = [dice.choice([f"10.0.{link}.{number}", f"fd00:{link}::{number}", f"pve{number}"]) for link in links]
        own = [f"ring{link}_addr: {address}" for link, address in zip(links, addresses, strict=True)]
        own += [f"nodeid: {number}", *[f"name: pve{number}"] * (dice.random() < 0.9)]
        lines += ["node {", *dice.sample(own, len(own)), "}"]
    return [*lines, "}"]


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("seed", range(5))
def test_both_readers_find_the_same_links(seed: int, awk: str) -> None:
    dice = random.Random(seed)
    lines = generate_lines(dice)
    text = "".join(
        dice.choice(["", "  ", "\t"])
        + line.replace(": ", dice.choice([":", ": ", " : "]))
        + dice.choice(["\n", "\r\n", "\n# ring7_addr: 10.9.9.9 }\n"])
        for line in lines
    )
    members = parse_corosync_conf(lines).members
    expected = [f"{member.name} {link} {address}" for member in members for link, address in member.links.items()]
    assert run_runtime(f"{READER}print_corosync_links <<'END'\n{text}END", awk=awk).splitlines() == expected


@pytest.mark.not_quick
def test_joining_node_reads_the_links_of_the_member(tmp_path: Path) -> None:
    conf = tmp_path / "corosync.conf"
    conf.write_text(
        "node {\n  name: pve1\n  quorum_votes: 1\n  ring0_addr: 10.0.0.1\n  ring1_addr: fd00::1\n}\n"
        "net {\n  host: 10.0.0.2\n}\n"
    )
    chapters = "".join(chapter.text for chapter in workstation.get_renderer().get_runtime("etcnet").chapters)
    commands = f"""{chapters.replace("/etc/pve/corosync.conf", str(conf))}
ssh_to() {{ printf '%s\\n' "$2" | grep corosync.conf | sh; }}
ask_member && echo "$member_said"
"""
    links = ["link pve1 0 10.0.0.1", "ring0 10.0.0.1", "link pve1 1 fd00::1", "ring1 fd00::1"]
    assert run_runtime(commands).splitlines() == ["ceph-fsid none", *links, "votes 1", "qdevice yes"]
