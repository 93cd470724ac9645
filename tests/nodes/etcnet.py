"""Builds the files in /etc/net/ifaces from a node's parts."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence

from .parts import Etcnet

FOLDER = "/etc/net/ifaces"


def build_files(parts: Sequence[Etcnet], main: str, fill: Callable[[str], str], *, new: bool) -> dict[str, str]:
    """Returns {path: text}. main is the interface with the node's address, and fill substitutes interface names.

    new is true if Proxmox VE writes bridge settings to the options file (7.0.6-alt2 and later) and not to a brctl
    file.
    """
    found = {}
    ports = " ".join(["eth0", *(part.ports for part in parts if part.ports)])
    own = {"ipv4address": "10.0.0.251/24", "ipv4route": "default via 10.0.0.1"}
    if any(part.no_address for part in parts):
        own = {}
    plain = "BOOTPROTO=static\nONBOOT=yes\nCONFIG_IPV4=yes"
    if main == "eth0":
        own["options"] = f"TYPE=eth\n{plain}"
    else:
        own["options"] = f"TYPE=bri\n{plain}\nHOST='{ports}'"
        if new:
            own["options"] += "\nBRIDGE_OPTIONS='stp_state 0 forward_delay 0'"
        else:
            own["brctl"] = "stp AUTO off\nsetfd AUTO 0"
        for port in ports.split():
            found |= _build_folder(port, {"options": f"TYPE=eth\n{plain}"}, [part.port for part in parts])
    found |= _build_folder(main, own, [part.main for part in parts])
    found |= {f"{FOLDER}/{path}": text for part in parts for path, text in part.more.items()}
    return {fill(path): fill(text) for path, text in found.items()}


def _build_folder(name: str, own: Mapping[str, str], added: Sequence[Mapping[str, str]]) -> dict[str, str]:
    """Returns the files of the interface NAME: its OWN lines, followed by those that parts have ADDED."""
    files = {file: f"{text}\n" for file, text in own.items()}
    for some in added:
        for file, text in some.items():
            lines = text.strip("\n").splitlines()
            keys = [f"{line.partition('=')[0]}=" for line in lines if file == "options"]
            kept = [line for line in files.get(file, "").splitlines() if not line.startswith(tuple(keys))]
            files[file] = "".join(f"{line}\n" for line in [*kept, *lines])
    return {f"{FOLDER}/{name}/{file}": text for file, text in files.items()}
