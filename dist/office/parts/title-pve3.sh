#!/bin/sh
digest='a1c8d7e85c2a6b0a0357fb9cd52092bdd8da66bf393e87d3ec5bd161239222e2'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
