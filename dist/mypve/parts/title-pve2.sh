#!/bin/sh
digest='258f7db20f7ebaaaaad874133e84eb9de8cadaffcf65df09bf727171cc5ec345'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
