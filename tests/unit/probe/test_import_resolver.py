"""Importing the DNS servers and search domains of /etc/resolv.conf."""

from __future__ import annotations

import tomllib
from typing import Any

import pytest
from helpers.import_facts_support import extend_facts, import_as_toml

FILE = ("name-servers 10.0.0.1 10.0.0.53", "search-domains example.org lab.example.org")
STATIC = extend_facts(*FILE, "resolver static")
BOTH = {"nameservers": ["10.0.0.1", "10.0.0.53"], "search": ["example.org", "lab.example.org"]}


def remove_port(facts: str) -> str:
    """Return the facts of a node that is imported without `nic`."""
    return facts.replace("link eno1 master vmbr0\n", "")


def silence(facts: str, *servers: str) -> str:
    return facts.replace("end\n", "".join(f"silent-name-server {server}\n" for server in servers) + "end\n")


CASES = {
    "static": (STATIC, BOTH, ""),
    "without nic": (remove_port(STATIC), BOTH, ""),
    "generated": (extend_facts(*FILE), {}, ""),
    "the last is silent": (silence(STATIC, "10.0.0.53"), BOTH | {"nameservers": ["10.0.0.1"]}, "10.0.0.53"),
    "the first is silent": (silence(STATIC, "10.0.0.1"), {}, "10.0.0.1, 10.0.0.53"),
    "all are silent": (silence(STATIC, "10.0.0.1", "10.0.0.53"), {}, "10.0.0.1, 10.0.0.53"),
    "one is silent, without nic": (remove_port(silence(STATIC, "10.0.0.1")), {}, "10.0.0.1, 10.0.0.53"),
    "scoped address": (STATIC.replace("10.0.0.53", "fe80::1%vmbr0"), {}, "10.0.0.1, fe80::1%vmbr0"),
    "final dot": (STATIC.replace("lab.example.org", "lab."), {"nameservers": BOTH["nameservers"]}, ""),
}


@pytest.mark.parametrize("case", CASES)
def test_servers_that_respond_are_imported_if_that_changes_no_file(case: str) -> None:
    facts, settings, commented = CASES[case]
    text = import_as_toml(facts)
    network: dict[str, Any] = tomllib.loads(text).get("network", {})
    assert {key: network[key] for key in BOTH if key in network} == settings
    comments = " ".join(line.removeprefix("# ") for line in text.splitlines() if line.startswith("#"))
    assert ("/etc/resolv.conf" in comments) == bool(commented) and f": {commented}" in comments
