#!/bin/sh
digest='2bdf2acfb3d4db7428089fba551b448030e372b59b59c893ed0a6d4f8df94ef2'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
