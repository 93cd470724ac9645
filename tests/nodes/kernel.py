"""Detects kernel features that test machines often lack: VLANs, bonds and VLAN-aware bridges."""

from __future__ import annotations

import functools
import subprocess

from .words import NodeSpec

NEEDS = {
    "vlan": "link add link lo name try0 type vlan id 5",
    "vlan-aware": "link add name try0 type bridge vlan_filtering 1",
    "bond": "link add name try0 type bond",
}
"""{feature: an `ip` command that succeeds if the kernel supports it}."""


def describe_missing_features(words: NodeSpec) -> str:
    """Returns a message with the features that this kernel lacks for a node, or "" if the node can run here."""
    needs = sorted({form.kernel for form in words.forms if form.kernel and not has_feature(form.kernel)})
    return f"this kernel has no {', no '.join(needs)} (docs/development/lab-vm.md has one that does)" if needs else ""


@functools.cache
def has_feature(need: str) -> bool:
    """Returns whether this kernel supports one of NEEDS."""
    return (
        subprocess.run(["unshare", "--net", "ip", *NEEDS[need].split()], capture_output=True, check=False).returncode
        == 0
    )
