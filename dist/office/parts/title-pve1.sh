#!/bin/sh
digest='c85e93d467c043b5de8fea058f71377fef8038714a5f53438aecbf10b4bd6b2e'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
