"""Mocks of qm, pct, ha-manager, the two HA services and the guest-related paths of pvesh. They run on lab nodes.

tests/lab/guests.py starts them, tests/lab/guest_support.py installs them, and tests/contracts compares them with the
real programs. Each behaviour names the function of Proxmox VE's source that it follows.
"""
