#!/bin/sh
digest='a82e19ef9d81087259120e13fbbecd17f31b70f758a992180d6a77f9a35e79ae'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
