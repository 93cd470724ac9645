#!/bin/sh
digest='4fe9e80868ecfb80d855a3f9c1084287968ca05ce8f23ce43dc6fff90e219cce'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
