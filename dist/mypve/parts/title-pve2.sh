#!/bin/sh
digest='77bdcc44bb7fcbfff136292711681a906d737640fcf143bbdb5b44ae0c03d9f8'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
