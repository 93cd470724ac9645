#!/bin/sh
digest='c2761d541cb5d09e8efae7cb1e74ffb9f85c281ca25da02472aeadb00b41fc89'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
