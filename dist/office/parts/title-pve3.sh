#!/bin/sh
digest='1309f3bccd7ba3ee875e1b58b0f8aa406305fba7d0179c1a38ddb620f0c758a6'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
