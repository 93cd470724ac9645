"""Helpers that test_firewall.py shares with other tests."""

from __future__ import annotations

CLUSTER_FW = "/etc/pve/firewall/cluster.fw"
TRIAL = "/etc/pve/pvegen-firewall"
GUARD = "/etc/pvegen-firewall.sh"
ON_TRIAL = f"until [ -s {TRIAL}/ready ]; do sleep 0.1; done"
"""Waits until a firewall change can be confirmed."""
