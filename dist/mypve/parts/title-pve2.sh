#!/bin/sh
digest='726f506e4c81f95d003d2f53c0a14d03fbcb1e72944ea3fbfcfc9e09dde9f63b'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
