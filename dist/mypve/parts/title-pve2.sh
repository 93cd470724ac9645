#!/bin/sh
digest='d446646e15ac1045f63d28f5e946d8fff1f1a96a1fd85d65bbb194d554910810'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
