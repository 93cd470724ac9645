"""Builds plan files in the format that node scripts write."""

from __future__ import annotations

import hashlib

from pvegen.node_output.digest import compute_short_digest

HOSTS = """change names file /etc/hosts
title /etc/hosts: change
before {before}
after 03bd
--- /etc/hosts
+++ /etc/hosts
@@ -1,2 +1,3 @@
 127.0.0.1\tlocalhost
+10.0.0.1 pve1.example.org pve1
"""
JOIN = """change join cluster mypve
title cluster mypve: run pvecm add 10.0.0.1
mark irreversible
run pvecm add 10.0.0.1"""


def sign_plan(body: bytes) -> bytes:
    """Append the code line."""
    return body + f"code {compute_short_digest(body)}\n".encode()


def build_plan(
    node: str, *changes: str, header: str = "", cluster: str = "mypve", script: str = "", version: str = "0.4.0"
) -> bytes:
    """Return a plan. The script's digest defaults to the one that the mock scripts of run_support have."""
    script = script or hashlib.sha256(node.encode()).hexdigest()
    head = f"pvegen-plan 1\ncluster {cluster}\nnode {node}\nscript {script}\npvegen {version}\n{header}"
    text = head + "".join(f"\n{change}\n" for change in changes) + "\n"
    return sign_plan(text.encode("utf-8", "surrogateescape"))
