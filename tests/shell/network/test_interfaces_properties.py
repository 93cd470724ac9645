"""Seeded property tests of the merge. ifupdown2's ifquery, a parser that is not ours, reads the files before and after.

PVEGEN_SEEDS=FIRST-LAST chooses other seeds.
"""

from __future__ import annotations

import ipaddress
import json
import os
import random
import re
import subprocess
from collections import Counter
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from helpers.awk_support import AWKS
from helpers.interfaces_generator import OWN_ADDRESS, Sample, Setting, generate_sample
from helpers.interfaces_support import list_described_lines, merge, query

pytestmark = pytest.mark.not_quick

_FIRST, _LAST = map(int, os.environ.get("PVEGEN_SEEDS", "1-80").split("-"))
SEEDS = range(_FIRST, _LAST + 1)
FACTS = f"own-address {OWN_ADDRESS}\n"
PORT_KEYS = ("bridge-ports", "bond-slaves")


class Parsed(NamedTuple):
    """Holds the content of a file as ifquery reports it."""

    settings: Counter[Setting]
    interfaces: set[str]
    started: set[str]


def run_ifquery(texts: list[str], folder: Path) -> list[Parsed]:
    """Parse all files in one call of ifquery, which takes a while to start. Each gets a prefix for its interfaces."""
    for number, text in enumerate(texts):
        prefixed = re.sub(r"(?m)^([ \t]*(?:iface|auto)[ \t]+)(?=\w)", rf"\1k{number}k", text)
        names = re.findall(r"k\d+k[\w.]+", prefixed)
        (folder / f"{number}.part").write_text(f"allow-all lo {' '.join(names)}\n{prefixed}", errors="surrogateescape")
    (folder / "interfaces").write_text(f"source {folder}/*.part\n")
    command = ["ifquery", "--interfaces", str(folder / "interfaces"), "--allow", "all", "--format", "json"]
    # ifupdown2 needs Debian's Python, and takes the first one on the path.
    done = subprocess.run(command, env={"PATH": "/usr/sbin:/usr/bin"}, capture_output=True, text=True, check=False)
    assert done.stdout, done.stderr
    parsed = [Parsed(Counter(), set(), set()) for _ in texts]
    for stanza in json.loads(done.stdout):
        if found := re.fullmatch(r"k(\d+)k(.*)", stanza["name"]):
            file, name = parsed[int(found[1])], found[2]
            file.interfaces.add(name)
            file.started.update([name] if stanza.get("auto") else [])
            file.settings.update(list_settings(name, stanza.get("config", {})))
    return parsed


def list_settings(name: str, config: dict[str, Any]) -> list[Setting]:
    """Return the settings of one stanza, with one for each port, and with netmasks folded into their addresses."""
    values = {key: [value] if isinstance(value, str) else value for key, value in config.items()}
    netmasks = values.pop("netmask", [])
    for index, address in enumerate(values.get("address", [])):
        netmask = netmasks[index] if "/" not in address and index < len(netmasks) else ""
        values["address"][index] = str(ipaddress.ip_interface(f"{address}/{netmask}" if netmask else address))
    return [
        Setting(name, key, re.sub(r"k\d+k", "", " ".join(part.split())))
        for key, lines in values.items()
        for line in lines
        for part in (line.split() if key in PORT_KEYS else [line])
    ]


def format_described(sample: Sample, *, with_defaults: bool) -> str:
    lines = list_described_lines(sample.description)
    return "".join(f"{line.removesuffix(' # if new')}\n" for line in lines if with_defaults or "# if new" not in line)


def is_stated_otherwise(want: Setting, sample: Sample, merged: Parsed) -> bool:
    """Return whether a command of the merged file says what the described setting does."""
    commands = [one.value for one in merged.settings if one.interface == want.interface]
    if want.key == "gateway":
        return f"ip route add default via {want.value} dev {sample.heir}" in commands
    return "10.8.0.0/16" in want.value and any("10.8.0.0/16 via 10.0.0.3 mtu 1300" in one for one in commands)


def find_violations(sample: Sample, old: Parsed, new: Parsed, required: Parsed, described: Parsed) -> list[str]:
    """Compare the merged file with the old one and with the description."""
    found = [f"the generator did not write {one}" for one in Counter(sample.before) - old.settings]
    found += [f"lost: {one}" for one in Counter(sample.after) - new.settings]
    found += [f"no longer starts: {name}" for name in old.started - new.started]
    found += [f"no stanza: {name}" for name in (old.interfaces | required.interfaces) - new.interfaces]
    found += [f"does not start: {name}" for name in required.started - new.started]
    found += [
        f"not as described: {one}"
        for one in required.settings - new.settings
        if not is_stated_otherwise(one, sample, new)
    ]

    described_mtus = {one.interface for one in required.settings if one.key == "mtu"}
    described_ports = {one.value for one in required.settings if one.key in PORT_KEYS}
    allowed = Counter(sample.after) + described.settings
    gateway = next(one.value for one in required.settings if one.key == "gateway")
    allowed[Setting(sample.heir, "up", f"ip route add default via {gateway} dev {sample.heir}")] += 1
    for one in old.settings:
        # An undescribed bridge or bond keeps its ports; a described one keeps those that have no other use.
        if one.key in PORT_KEYS and (one.interface not in required.interfaces or one.value not in described_ports):
            allowed[one] += 1
        if one.interface not in described_mtus and (one.key == "mtu" or one.value.endswith(" mtu 4000")):
            allowed[one] += 1
            found += [f"lost: {one}"] * (one not in new.settings)
    if sample.mtu and sample.heir != sample.holder and sample.heir not in described_mtus:
        inherited = Setting(sample.heir, "mtu", str(sample.mtu))
        allowed[inherited] += 1
        found += [f"lost: {inherited}"] * (inherited not in new.settings)
    return found + [f"unexpected: {one}" for one in new.settings - allowed]


@pytest.mark.needs("ifquery")
@pytest.mark.core
def test_ifquery_finds_the_description_and_all_undescribed_settings(tmp_path: Path) -> None:
    samples = {seed: generate_sample(seed) for seed in SEEDS}
    merged = {seed: merge(sample.description, sample.text, FACTS) for seed, sample in samples.items()}
    assert {seed: text for seed, text in merged.items() if text.startswith("unclear")} == {}
    texts = [
        text
        for seed, sample in samples.items()
        for text in (
            sample.text,
            merged[seed],
            format_described(sample, with_defaults=False),
            format_described(sample, with_defaults=True),
        )
    ]
    parsed = run_ifquery(texts, tmp_path)
    for index, (seed, sample) in enumerate(samples.items()):
        violations = find_violations(sample, *parsed[4 * index : 4 * index + 4])
        assert violations == [], f"seed {seed}\n{sample.description}\n{sample.text}\n-----\n{merged[seed]}"


@pytest.mark.parametrize("classic", [False, True], ids=["ifupdown2", "classic"])
def test_merge_is_idempotent_and_leaves_unrelated_stanzas_unchanged(classic: bool) -> None:
    for seed in SEEDS:
        sample = generate_sample(seed)
        once = merge(sample.description, sample.text, FACTS, classic=classic)
        assert [text for text in sample.bystanders if text not in once] == [], f"seed {seed}"
        assert merge(sample.description, once, f"own-address {sample.address}\n", classic=classic) == once, (
            f"seed {seed}"
        )


FRAGMENTS = (
    "\\", "\\\n", "\\ \n", "\\\n\n", "\n", "\r", "\t", " ", "#", " # ", '"', "'", "&&", "||", ";", "&", "(", ")", "[", "*", "/",
    "::", ":", ".", "-", "$IFACE", "%s", "\udcff", "é", "0", "99999999999", " regex ", " glob ", " mtu ", " via ", " dev ",
    "\naddress ", "\nnetmask ", "\ngateway ", "\nbridge-ports ", "\nbridge-ports regex ", "\nup ", "\nauto ", "\nmapping ",
    "\niface eno1 ", "\niface vmbr0\n", " sh -c ", " ip link set ", " ip route add ",
)  # fmt: skip


def damage(text: str, seed: int) -> str:
    """Insert, delete and repeat a few pieces of a file."""
    dice = random.Random(seed)
    for _ in range(dice.randint(1, 8)):
        at = dice.choice([dice.randrange(len(text) + 1), len(text), text.find("\n", dice.randrange(len(text) + 1))])
        piece = dice.choice([dice.choice(FRAGMENTS), dice.choice(FRAGMENTS), "", text[at : at + 30]])
        text = text[:at] + piece + text[at + dice.choice([0, 0, 1, 5]) :]
    return text


@pytest.mark.parametrize("classic", [False, True], ids=["ifupdown2", "classic"])
def test_no_damaged_file_makes_the_merge_drop_a_stanza(classic: bool) -> None:
    merged_count = 0
    for seed in SEEDS:
        sample = generate_sample(seed)
        text = damage(sample.text, seed)
        merged = merge(sample.description, text, FACTS, classic=classic)
        if merged.startswith("unclear: "):
            continue
        merged_count += 1
        before, after = (
            Counter(line.split(" ")[0] for line in query("stanzas", one, classic=classic).split("\n")[:-1])
            for one in (text, merged)
        )
        assert before.keys() <= after.keys() and before.total() <= after.total(), f"seed {seed}"
        assert text.count("iface") <= merged.count("iface"), f"seed {seed}"
    assert merged_count > len(SEEDS) / 2


@pytest.mark.needs("ifquery")
@pytest.mark.core
def test_parser_finds_the_same_stanzas_as_ifquery_whatever_the_backslashes(tmp_path: Path) -> None:
    texts = []
    for seed in SEEDS:
        dice = random.Random(seed)
        lines = [line for line in generate_sample(seed).text.splitlines() if not re.search("address|netmask", line)]
        ends = ["\n"] * 20 + ["\\\n", " \\\n", " \\ \n", " \\\r\n", " \\\n\n"]
        texts.append("".join(line + ("\n" if "iface" in line else dice.choice(ends)) for line in lines))
    for seed, text, parsed in zip(SEEDS, texts, run_ifquery(texts, tmp_path), strict=True):
        assert {line.split(" ")[0] for line in query("stanzas", text).splitlines()} == parsed.interfaces, f"seed {seed}"


@pytest.mark.parametrize("awk", AWKS[1:])
def test_all_awks_agree(awk: str) -> None:
    for seed in SEEDS[::4]:
        sample = generate_sample(seed)
        for text in (sample.text, damage(sample.text, seed)):
            assert merge(sample.description, text, FACTS, awk=awk) == merge(sample.description, text, FACTS), (
                f"seed {seed}"
            )
