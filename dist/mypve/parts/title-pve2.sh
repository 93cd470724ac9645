#!/bin/sh
digest='5f0e860d53f61a66c893ba055b7d48960f3d4a2a3fcd6f7da8ae8144ee570e78'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
