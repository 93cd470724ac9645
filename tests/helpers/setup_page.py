"""Renders and reads the page that `pvegen bundle` writes beside the archive."""

from __future__ import annotations

import hashlib
import html
import re
from pathlib import Path

from helpers import workstation
from pvegen.bundle.contents import Bundle
from pvegen.bundle.page import render_page
from pvegen.bundle.sealed import get_sealed_name
from pvegen.output.manifest import MANIFEST, render_manifest

SIGNER = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIN/3NPUKty6b20XE7nSS+MVoln74yNK8ZfPLLOKRgS5X a"


def list_page_commands(page: str) -> list[tuple[str, str]]:
    """Returns where to type each command of the page, and the command, in order."""
    found = re.findall(r'<kbd data-at="([^"]+)">(.*?)</kbd>', page)
    return [(html.unescape(place), html.unescape(command)) for place, command in found]


def list_quoted_output(page: str) -> list[str]:
    """Returns the questions and results that the page quotes from the console."""
    return [html.unescape(text) for text in re.findall(r"<samp>(.*?)</samp>", page)]


def read_page_text(page: str) -> str:
    """Returns the text that a reader sees, on one line."""
    body = page.partition("<body>")[2]
    return " ".join(html.unescape(re.sub(r"<[^>]*>", "", body)).split())


def describe_large_site(count: int, *, target: str = "pve-9", cluster_keys: str = "") -> str:
    """Returns a site with long names, and with everything that adds a line to the page."""
    names = [f"hypervisor-of-the-northern-branch-office-{number:02}" for number in range(count)]
    text = f'format = 3\n[cluster]\nname = "northern-office"\ntarget = "{target}"\ndomain = "example.org"\n'
    text += f'{cluster_keys}\n[network]\nnic = "eth0"\n[firewall]\nmanagement = ["10.0.0.0/24"]\n'
    text += f'[time]\nservers = ["{names[0]}"]\n[qdevice]\naddress = "10.0.0.200"\n[ssh]\ntrust = "keys"\n'
    text += f'[bundle]\nsigners = ["{SIGNER}"]\n'
    text += f"[packages]\ninstall = {['corosync-qdevice', *(f'monitoring-plugin-{number}' for number in range(30))]}\n"
    text += "".join(f'[[user]]\nname = "administrator{number}@pve"\n' for number in range(30))
    text += '[[token]]\nuser = "administrator0@pve"\nname = "monitor"\nprivsep = false\n'
    for number, name in enumerate(names, 1):
        text += f'[[node]]\nname = "{name}"\naddress = "10.0.0.{number}/24"\n'
        text += f'[[node.interface]]\nname = "enx0000000000{number:02}"\naddress = "10.1.0.{number}/24"\n'
    return text


def render_site_page(description: str, folder: Path, *, is_sealed: bool = False) -> str:
    """Returns the page for a description. It renders no scripts, which takes long for a large site."""
    view = workstation.load_view_from_text(description, folder)
    cluster = view.description.cluster.name
    scripts = {f"{node.name}.sh": b"" for node in view.nodes}
    digests = dict.fromkeys(scripts, hashlib.sha256(b"").hexdigest())
    files = scripts | {MANIFEST: render_manifest(view, digests, ()).encode()}
    if is_sealed:
        (folder / get_sealed_name(cluster)).touch()
    return render_page(Bundle(cluster, files), folder / f"{cluster}.tar", b"")
