#!/bin/sh
digest='df6be24a0549c7e8e0b6905a84bfb160aaf4fb86191c2faefa5170ad5d036999'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
