"""Runs the awk programs for /etc/network/interfaces on text."""

from __future__ import annotations

import tempfile
from functools import cache
from pathlib import Path

from helpers import workstation
from helpers.awk_support import AWKS, COMMON, run_awk
from pvegen import network

_MODEL = (
    *COMMON,
    "network/interfaces/ip_commands",
    "network/interfaces/model",
    "network/interfaces/options",
    "network/interfaces/parse",
    "network/interfaces/ports",
)
_EDITS = ("moves", "hooks", "addresses", "routes", "ports", "mtu", "lines")
MERGE_PROGRAM = (
    *_MODEL,
    "network/interfaces/merge",
    "network/interfaces/edit",
    *(f"network/interfaces/edit_{name}" for name in _EDITS),
)
_DESCRIPTION = """\
format = 3
[cluster]
name = "alone"
target = "pve-8"
domain = "example.org"
[network]
{network}
[[node]]
name = "pve1"
address = "{address}"
{node}
"""


def format_description(node: str, network: str = 'gateway = "10.0.0.1"', address: str = "10.0.0.251/24") -> str:
    """Return the description of one node, with further lines for its [[node]] and [network] tables."""
    return _DESCRIPTION.format(node=node, network=network, address=address)


@cache
def list_described_lines(description: str) -> tuple[str, ...]:
    """Return the stanzas that the script of the first node passes to want_interfaces."""
    with tempfile.TemporaryDirectory() as folder:
        view = workstation.load_view_from_text(description, Path(folder))
    return tuple(network.render_interfaces_file(view, view.nodes[0], whole=False))


def merge(
    description: str, text: str, facts: str = "", *, output: str = "whole", classic: bool = False, awk: str = AWKS[0]
) -> str:
    """Merge the description into the file `text`. `facts` are further input lines of merge.awk."""
    stdin = "".join(f"wanted {line}\n" for line in list_described_lines(description)) + facts
    return _run_on_text(MERGE_PROGRAM, text, stdin, {"Output": output, "Classic": "yes" if classic else ""}, awk)


def query(name: str, text: str, *, classic: bool = False, awk: str = AWKS[0]) -> str:
    """Answer a query of queries.awk about the file `text`."""
    return _run_on_text(
        (*_MODEL, "network/interfaces/queries"), text, "", {"Query": name, "Classic": "yes" * classic}, awk
    )


def _run_on_text(files: tuple[str, ...], text: str, stdin: str, variables: dict[str, str], awk: str) -> str:
    with tempfile.NamedTemporaryFile() as file:
        file.write(text.encode(errors="surrogateescape"))
        file.flush()
        return run_awk(files, stdin=stdin, awk=awk, variables=variables, operands=["-", file.name])
