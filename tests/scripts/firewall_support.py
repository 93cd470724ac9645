"""Helpers that test_firewall.py shares with other tests."""

from __future__ import annotations

CLUSTER_FW = "/etc/pve/firewall/cluster.fw"
# During the trial, "enable" is the time at which the firewall was enabled. After 60 seconds it counts as disabled.
ON_TRIAL = f"until grep -q '^enable: ....' {CLUSTER_FW}; do sleep 0.1; done"
