#!/bin/sh
digest='a0c4de52a567d38f4efcd521b559ecbd534ae433672ef529df3f4a01c4bc54eb'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
