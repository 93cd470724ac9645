"""Adapts a description to what `make lab` can run: the target of the real root, and this machine's kernel."""

import re
import subprocess

from scripts import support

from . import real

_VLAN_AWARE = re.compile(r"(?m)^(\s*vlan_aware\s*=\s*)true")
_TARGET = re.compile(r"""(?m)^(\s*target\s*=\s*)["'][^"'\n]*["']""")


def adapt_description(text: str) -> tuple[str, list[str]]:
    """Returns the description that the nodes' scripts are built from, and a note for the user on each change."""
    notes = []
    root = real.find_root()
    if root and support.get_target(text) != root.target:
        text = _TARGET.sub(rf'\1"{root.target}"', text, count=1)
        if support.get_target(text) != root.target:
            raise real.BadRoot(
                f'ROOT has Proxmox VE {root.version}. Set target = "{root.target}" in the included file.'
            )
        notes.append(f'ROOT has Proxmox VE {root.version}: the scripts are built with target = "{root.target}".')
    if _VLAN_AWARE.search(text) and not has_vlan_filtering():
        text = _VLAN_AWARE.sub(r"\1false", text)
        notes.append("This machine's kernel has no VLAN-aware bridges: the scripts are built with vlan_aware = false.")
    return text, notes


def has_vlan_filtering() -> bool:
    """Returns whether the kernel can create a VLAN-aware bridge, tried in a network namespace of its own."""
    words = ["unshare", "--net", "ip", "link", "add", "probe", "type", "bridge", "vlan_filtering", "1"]
    return subprocess.run(words, capture_output=True, check=False).returncode == 0
