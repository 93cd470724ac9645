"""Tests the reader of a node's configuration in Proxmox VE."""

from __future__ import annotations

import pytest
from helpers.library_support import run_library


@pytest.mark.parametrize(
    ("config", "records"),
    [
        ("", []),
        ("acme: domains=a.example.org\nlocation: name=x\n#\n", []),
        ("#\n#  a%3a b  \n#100%25\n#\n", ["description %0A  a%3A b%0A100%25"]),
        ("#100% Süd\ndescription: a:b\n", ["description 100%25 S%C3%BCd%0Aa%3Ab"]),
        ("wakeonlan: 52:54:00:AB:00:01\n", ["wakeonlan 52:54:00:ab:00:01"]),
        (
            "wakeonlan: bind-interface=vmbr0,mac=52:54:00:00:00:01,broadcast-address=10.0.0.255\n",
            ["wakeonlan 52:54:00:00:00:01", "wakeonlan-parts ,bind-interface=vmbr0,broadcast-address=10.0.0.255"],
        ),
        ("ballooning-target:70\n startall-onboot-delay: 0 \n", ["ballooning-target 70", "startall-onboot-delay 0"]),
    ],
)
def test_each_spelling_of_an_option_gives_one_record(config: str, records: list[str]) -> None:
    assert run_library("read_node_options", config) == records
