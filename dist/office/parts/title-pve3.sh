#!/bin/sh
digest='e51705b7b3ace88a9c6953c3d8b0e1b7a6264cff5c69b40d70be95cb02b0d9d1'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
