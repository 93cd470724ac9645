"""ACME settings that are read with OpenSSL or the shell."""

from __future__ import annotations

import random
import re
import subprocess
import tomllib
from pathlib import Path
from typing import Any

import pytest
from helpers import workstation
from scripts.acme_support import ACCOUNT, BY_HTTP, DIRECTORY, PLUGIN, format_ca, make_certificate
from scripts.support import build

from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.probe.facts import Facts
from pvegen.shell.call_graph import split_functions
from pvegen.tables.acme.model import CERTIFICATE
from pvegen.tables.acme.probe import import_acme, parse_node_settings


def describe(second: str = "", tables: str = ACCOUNT + PLUGIN, target: str = "pve-9") -> str:
    """Returns a description of two nodes, with these lines for the second one and these cluster-wide tables."""
    return workstation.describe_small_cluster(target=target, nodes=("pve1", "pve2")) + second + tables


@pytest.mark.not_quick
def test_a_ca_may_be_indented_but_not_incomplete(tmp_path: Path) -> None:
    pem, _ = make_certificate(tmp_path)
    lines = pem.splitlines()
    assert CERTIFICATE.parse("".join(f"  {line}\r\n" for line in lines)) == pem
    for number in range(len(lines)):
        assert not is_valid_for_value_type(CERTIFICATE, "\n".join(lines[:number] + lines[number + 1 :])), number
    assert not is_valid_for_value_type(CERTIFICATE, pem + pem)
    chance = random.Random(1)
    for _ in range(500):
        at = chance.randrange(len(pem))
        damaged = pem[:at] + "".join(chance.choices("A/+=\n\x00я'$", k=chance.randrange(5))) + pem[at + 4 :]
        if is_valid_for_value_type(CERTIFICATE, damaged):
            assert re.fullmatch(r"[A-Za-z0-9+/=\n -]+", CERTIFICATE.parse(damaged))


def run_import(*lines: str) -> tuple[dict[str, Any], str]:
    facts = Facts("pve1")
    facts.lines["acme"] = list(lines)
    data: dict[str, Any] = {"node": [{}]}
    return data, str(import_acme([facts], data))


@pytest.mark.not_quick
def test_import_reads_an_account(tmp_path: Path) -> None:
    pem, _ = make_certificate(tmp_path)
    account = ["account default", "account default mailto ops@example.org", f"account default directory {DIRECTORY}"]
    assert "must trust" in run_import(*account)[1]
    data, _ = run_import(*account, *(f"ca default {line}" for line in pem.splitlines()))
    assert data["acme"] == tomllib.loads(ACCOUNT + format_ca(pem.strip()))["acme"]


def generate_node_config(chance: random.Random) -> list[str]:
    """Returns ACME options in any of the spellings that Proxmox VE reads."""
    names = [chance.choice([str.lower, str.upper])(f"n{number}.example.org") for number in range(9)]
    main = [
        chance.choice(["", "account=default", "account=other"]),
        f"domains={';'.join(names[6 : chance.randint(7, 9)])}",
    ]
    options = {"acme": main} if chance.random() < 0.7 else {}
    for number in chance.sample(range(6), chance.randint(1, 6)):
        plugin = chance.choice(["", "plugin=standalone", "plugin=zone"])
        alias = chance.choice(["", "alias=_A.example.net"])
        options[f"acmedomain{number}"] = [chance.choice(["", "domain="]) + names[number], plugin, alias]
    return [f"{key}: {','.join(filter(None, chance.sample(parts, len(parts))))}" for key, parts in options.items()]


@pytest.mark.not_quick
def test_the_script_and_the_import_read_a_node_config_alike() -> None:
    function = dict(split_functions(build(describe(BY_HTTP))["pve2"]))["normalize_acme_settings"]
    for seed in range(40):
        lines = generate_node_config(random.Random(seed))
        tables = parse_node_settings(lines) or {}
        main = tables.get("acme", {})
        entries = [*({"domain": domain} for domain in main.get("domains", ())), *tables["acmedomain"]]
        wanted = [",".join(f"{key}={value}" for key, value in entry.items()) for entry in entries]
        words = ["sh", "-c", f"{function}\nnormalize_acme_settings"]
        found = subprocess.run(words, input="\n".join(lines), capture_output=True, text=True, check=True).stdout
        assert sorted(found.split()) == sorted([f"account={main.get('account', 'default')}", *wanted]), seed
