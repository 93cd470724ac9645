"""Helpers that test_import_cluster.py shares with other tests."""

from __future__ import annotations

from scripts import support

PROBE = (support.ROOT / "pvegen" / "probe" / "probe.sh").read_text("utf-8")
