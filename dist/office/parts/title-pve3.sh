#!/bin/sh
digest='ea7bfea12be6ad7a126f32b20113c1a2aaf7a75cb1137dcd58d400e06c7d4196'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
