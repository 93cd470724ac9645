"""Helpers that test_firewall.py shares with other tests."""

from __future__ import annotations

CLUSTER_FW = "/etc/pve/firewall/cluster.fw"
# The time at which it was turned on: after 60 seconds it counts as off.
ON_TRIAL = f"until grep -q '^enable: ....' {CLUSTER_FW}; do sleep 0.1; done"
