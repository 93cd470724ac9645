#!/bin/sh
digest='9e2d12a46db2eb7a6cd2d422421eb5345e074ffe3fd5b91184084534b4163111'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
