"""A mock workstation whose node scripts make and check plans."""

from __future__ import annotations

import hashlib
from pathlib import Path

from helpers.run_support import NODES, MockSshWorkstation
from helpers.saved_plan_support import HOSTS, JOIN, build_plan

# `plan` saves the node's file "pending". With --plan, the script refuses unless the given plan equals that file.
PLANNING = """
[ "$call" != plan ] || { cp "$box/pending" "$2"; case $* in *--receipt*) cp "$box/check.receipt" "$last" ;; esac; exit 2; }
case $* in *--plan*)
    cmp -s "$box/pending" "${0%.sh}.plan" || { echo 'not ok 1 - /etc/hosts was modified'; exit 78; }
    [ "$call" = check ] || echo 'ssh-rsa NEW root@node' >"$box/root/.ssh/id_rsa.pub"
    case $* in *--receipt*) ;; *) exit 0 ;; esac
esac
"""
FOLDER = "plans/mypve"


def make_plan(node: str) -> bytes:
    return build_plan(node, HOSTS.format(before=node) + "+# caf\udce9", *([] if node == "pve1" else [JOIN]))


def make_planning_workstation(tmp_path: Path) -> MockSshWorkstation:
    """Returns a workstation with a cluster whose scripts support plans."""
    host = MockSshWorkstation(tmp_path)
    manifest = tmp_path / "dist/mypve/manifest.toml"
    for node in NODES:
        script = manifest.with_name(f"{node}.sh")
        old = script.read_bytes()
        script.write_bytes(old + b"# pvegen-plan 1\n")
        checksums = (hashlib.sha256(text).hexdigest() for text in (old, script.read_bytes()))
        manifest.write_text(manifest.read_text().replace(*checksums))
        (host.get_node_folder(node) / "behave").write_text(PLANNING)
        (host.get_node_folder(node) / "pending").write_bytes(make_plan(node))
    return host
