#!/bin/sh
digest='d5d2d8733d6e78dc448c67698fbf72e9b470fe19a3e2130871e4b9df80dacfa9'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
