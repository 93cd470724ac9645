#!/bin/sh
digest='e11bd43eb03a67ece2f1ec4b777f67611ec8052eec75d66bca4a86fb3f1ba95e'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
