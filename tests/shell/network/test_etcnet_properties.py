"""Properties of the etcnet merge on generated files. bash reads the options, and Python the addresses and routes."""

from __future__ import annotations

import ipaddress
import os
import random
import re
import subprocess
from collections.abc import Mapping
from pathlib import Path

import pytest
from helpers.etcnet_generator import Sample, generate_sample
from helpers.etcnet_support import build_network_variables, parse_files, run_merge

pytestmark = pytest.mark.not_quick

SEEDS = range(int(os.environ.get("PVEGEN_SEEDS", "40")))
# The options that a description sets, or that the merge removes so that the interface starts.
MANAGED = re.compile(r"TYPE|HOST|BOOTPROTO|CONFIG_IPV6|NM_CONTROLLED|BOND.*")


def read_options(text: str) -> dict[str, str]:
    """Return the variables that bash has after it has sourced an options file."""
    done = subprocess.run(["bash", "-c", f"set -a\n{text}\nenv -0"], env={}, capture_output=True, text=True, check=True)
    return dict(entry.split("=", 1) for entry in done.stdout.split("\0") if entry)


def list_lines(files: Mapping[str, str], *names: str) -> list[list[str]]:
    """Return the words of each line of the files with these names, of all interfaces."""
    texts = [text for path, text in files.items() if path.partition("/")[2] in names]
    return [words for text in texts for line in text.splitlines() if (words := line.partition("#")[0].split())]


def list_addresses(files: Mapping[str, str]) -> set[str]:
    return {str(ipaddress.ip_interface(words[0])) for words in list_lines(files, "ipv4address", "ipv6address")}


def list_undescribed_settings(sample: Sample, files: Mapping[str, str], replaced: Mapping[str, str]) -> set[str]:
    """Return the routes, rules and so on, without their interface and without the router of a described route."""
    found = set()
    for words in list_lines(files, "ipv4route", "ipv4rule", "ipneigh", "sysctl.conf"):
        line = re.sub(r"eth0|vmbr0", "NAME", " ".join(replaced.get(word, word) for word in words))
        is_gateway = words[0] in ("default", "0/0") and len(words) == 3
        is_described = is_gateway or ("10.8.0.0/16" in words and "10.8.0.0/16" in sample.node)
        found.add(re.sub(r"via \S+", "via ROUTER", line) if is_described else line)
    return found


@pytest.mark.core
@pytest.mark.parametrize("seed", SEEDS)
def test_merge_keeps_undescribed_settings_and_is_idempotent(seed: int, tmp_path: Path) -> None:
    sample = generate_sample(seed)
    variables = build_network_variables(sample.node, sample.network)
    ours = re.findall(r"\w+", variables.partition("network_interfaces=")[2].partition("\n")[0])
    before = {path: text for path, text in sample.files.items() if path.partition("/")[0] in ours}
    after = parse_files(run_merge(variables, before, tmp_path, "whole"), before)
    replaced = dict(line.split("=") for line in run_merge(variables, before, tmp_path, "addresses"))

    assert parse_files(run_merge(variables, after, tmp_path, "whole"), after) == after, "a second merge changes it"

    described = set(re.findall(r"ip address add (\S+)", variables))
    assert described <= list_addresses(after)
    if not any("BOOTPROTO=dhcp" in text for text in before.values()):
        lost = {address.partition("/")[0] for address in list_addresses(before) - list_addresses(after)}
        assert lost == replaced.keys()
        assert len(lost) <= len(described - list_addresses(before))
    assert list_undescribed_settings(sample, before, replaced) <= list_undescribed_settings(sample, after, {})

    for path in (path for path in before if path.endswith("/options")):
        old, new = read_options(before[path]), read_options(after[path])
        assert {key: value for key, value in old.items() if not MANAGED.fullmatch(key)}.items() <= new.items()
        assert ("eth5" in old.get("HOST", "")) == ("eth5" in new.get("HOST", ""))


@pytest.mark.parametrize("seed", SEEDS)
def test_files_that_need_no_change_stay_unchanged_whatever_text_they_contain(seed: int, tmp_path: Path) -> None:
    dice = random.Random(seed)
    pieces = ["'", '"', "\\", "#", " ", "\t", ";", "=", "$(", "A", "export ", "\n", "\n", "via ", "::", "/", "= files"]
    files = {"eth0/options": "TYPE=eth\n", "vmbr0/options": "TYPE=bri\nHOST=eth0\n"}
    files |= {"vmbr0/ipv4address": "10.0.0.251/24\n", "vmbr0/ipv4route": "default via 10.0.0.1\n"}
    for path in [*files, "vmbr0/iplink", "vmbr0/sysctl.conf", "vmbr0/resolv.conf", "vmbr0/ipv6address"]:
        files[path] = files.get(path, "") + "".join(dice.choices(pieces, k=dice.randint(0, 25))) + "\n"
    variables = build_network_variables('address = "10.0.0.251/24"\n', "")
    assert parse_files(run_merge(variables, files, tmp_path, "whole"), files) == files
