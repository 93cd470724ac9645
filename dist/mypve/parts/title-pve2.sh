#!/bin/sh
digest='7fc120ea095a0a8737ccb81bb0987c217f45e36fa579dd08578eb0f9c0102f63'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
