"""Signs APT repositories, and builds scripts whose description names the key."""

from __future__ import annotations

import subprocess
import tempfile
from pathlib import Path

from sandbox import Sandbox

from helpers import workstation
from helpers.medium_support import DEBIAN_KEYRING, PROXMOX_KEYRING, create_key, publish
from pvegen import targets
from pvegen.compose import plan_node_scripts
from pvegen.describe.load import load_description_text


def sign_release(release: str) -> tuple[bytes, bytes]:
    """Returns the file InRelease for a Release file, and the new binary key that has signed it."""
    with tempfile.TemporaryDirectory() as home:
        gpg = ["gpg", "--homedir", home, "--batch", "--quiet", "--passphrase", ""]
        try:
            subprocess.run([*gpg, "--quick-gen-key", "vendor@example.org", "ed25519", "sign"], check=True)
            text = f"Date: Wed, 01 Jan 2025 00:00:00 UTC\n{release}".encode()
            signed = subprocess.run([*gpg, "--clearsign"], input=text, capture_output=True, check=True).stdout
            return signed, subprocess.run([*gpg, "--export"], capture_output=True, check=True).stdout
        finally:
            subprocess.run(["gpgconf", "--homedir", home, "--kill", "gpg-agent"], check=True)


def put_empty_repository(box: Sandbox, folder: str, suite: str = "trixie") -> None:
    """Gives a node a suite without packages. Its key replaces the node's keys of Debian and Proxmox."""
    with tempfile.TemporaryDirectory() as top:
        publish(Path(top), suite, "main", "debian", [])
        for path, content in workstation.read_tree(Path(top)).items():
            box.put(f"{folder}/{path}", content)
    for keyring in (DEBIAN_KEYRING, PROXMOX_KEYRING):
        box.put(f"/{keyring}", create_key("debian")[0])


def build_script(text: str, key: bytes = b"") -> str:
    """Returns the first node's script. Every file beside the description contains the key."""
    loaded = load_description_text("cluster.toml", text, read_source=lambda _: key)
    assert loaded.view is not None, [str(error) for error in loaded.diagnostics]
    target = targets.load_builtin_target(loaded.view.description.cluster.target)
    return workstation.get_renderer().render_script(plan_node_scripts(loaded.view, target)[0]).text
