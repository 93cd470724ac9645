#!/bin/sh
digest='ffae54bb1a56ca25111c866ce8f465e8a95de7ac2f6a42c01e6977a0d1ca409c'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
