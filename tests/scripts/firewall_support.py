"""Helpers that test_firewall.py shares with other tests."""

from __future__ import annotations

import shlex

from sandbox.machine import Machine

CLUSTER_FW = "/etc/pve/firewall/cluster.fw"
TRIAL = "/etc/pve/pvegen-firewall"
GUARD = "/etc/pvegen-firewall.sh"
ON_TRIAL = f"until [ -s {TRIAL}/ready ]; do sleep 0.1; done"
"""Waits until a firewall change can be confirmed."""
QUESTION = "Keep the new firewall rules?"
DOCKER_RULES = """iptables -P FORWARD DROP
iptables -N DOCKER-USER
iptables -A DOCKER-USER -j RETURN
iptables -A FORWARD -j DOCKER-USER
iptables -A FORWARD -o docker0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
iptables -A FORWARD -i docker0 ! -o docker0 -j ACCEPT
iptables -A FORWARD ! -i docker0 -o docker0 -j DROP
"""


def at_real_console(command: str) -> str:
    """Returns a command line that runs the command with its pseudo-terminal under the name /dev/tty9."""
    bind = 'touch /dev/tty9 && mount --bind "$(tty)" /dev/tty9'
    return f"{bind} && {{ sh -c {shlex.quote(command)} </dev/tty9; status=$?; umount -l /dev/tty9; exit $status; }}"


def set_bridge_filtering(node: Machine, value: int) -> None:
    """Sets the two keys of enable_bridge_firewall in PVE::Firewall, in the node's own network namespace."""
    node.run(f"echo {value} | tee /proc/sys/net/bridge/bridge-nf-call-ip*tables").check()
