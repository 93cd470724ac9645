"""Builds /etc/network/interfaces from a node's parts."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence

from .parts import Interfaces

SOURCE = ["source /etc/network/interfaces.d/*", ""]


def build_file(parts: Sequence[Interfaces], main: str, fill: Callable[[str], str], *, classic: bool) -> str:
    """Returns the file. main is the interface with the node's address, and fill substitutes interface names.

    classic selects the syntax of classic ifupdown.
    """

    def lines(key: str) -> list[str]:
        return [line for part in parts for line in fill(getattr(part, key) or "").strip("\n").splitlines()]

    def chosen(key: str, usual: str) -> str:
        return next((fill(value) for part in parts if (value := getattr(part, key)) is not None), usual)

    def stanza(head: str, body: Sequence[str]) -> list[str]:
        """Returns the lines of a stanza. Comments from the web interface are not indented."""
        return [head, *(line if re.match("#[a-z]", line) else chosen("indent", "\t") + line for line in body), ""]

    mark = "_" if classic else "-"
    usual = "address 10.0.0.251\nnetmask 255.255.255.0" if classic else "address 10.0.0.251/24"
    address = chosen("address", f"{usual}\ngateway 10.0.0.1").strip("\n").splitlines()
    source = chosen("source", "last")
    found = [*lines("top"), *(SOURCE if source == "first" else [])]
    found += [chosen("start_lo", "auto lo"), *stanza("iface lo inet loopback", lines("lo"))]
    if main != "eth0":
        found += stanza("iface eth0 inet manual", lines("port"))
        ports = " ".join(["eth0", *lines("ports")])
        address += [f"bridge{mark}ports {ports}", f"bridge{mark}stp off", f"bridge{mark}fd 0"]
    found += chosen("start", f"auto {main}").splitlines()
    found += stanza(f"iface {main} inet {chosen('method', 'static')}", [*address, *lines("main")])
    for part in parts:
        found += [*fill(part.more).strip("\n").splitlines(), *([""] if part.more else [])]
    return "\n".join([*found, *(SOURCE if source == "last" else [])])
