#!/bin/sh
digest='9d4245222fa2720d6f9f8cc32a625a6715ec8ce1f639fd78ff85c2ae7d51ca0d'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
