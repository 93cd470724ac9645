"""Adds quorum options to corosync.conf, and finds the commands that correct them in printed advice."""

from __future__ import annotations

import re


def add_quorum_options(conf: str, *options: str) -> str:
    """Returns the next version of a corosync.conf, with these lines in its quorum section."""
    lines = "".join(f"  {option}\n" for option in options)
    edited = conf.replace("corosync_votequorum\n", f"corosync_votequorum\n{lines}")
    return re.sub(r"(?<=config_version: )\d+", lambda found: str(int(found[0]) + 1), edited)


def extract_edit(advice: str) -> str:
    """Returns the commands that edit the cluster's corosync.conf, as they are printed."""
    found = re.search(r"(?ms)^ *cp /etc/pve/corosync\.conf .*?^ *mv .*?$", advice)
    assert found, advice
    return found[0]
