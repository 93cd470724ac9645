"""Helpers that test_import_cluster.py shares with other tests."""

from __future__ import annotations

from pvegen.probe.script import build_probe_script

PROBE = build_probe_script()
