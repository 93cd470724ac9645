#!/bin/sh
digest='c385eb1db27f8b1ea71a1b8b685d744ae4cf7fc54d308c2674004b67117814d9'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
