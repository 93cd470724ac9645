#!/bin/sh
digest='3980ef38c4e97b3c3da49586afef3c8e5085a3fb0832e09b7b8e1ef386965613'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
