#!/bin/sh
digest='88b5d1f61442061f70315710134fcc4b6aeb8c31f7a99271898d77ad8b9b03e9'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
