#!/bin/sh
digest='2e2a049b4ca6d964d816eb3930fdfd66d8b59746c49e58e11b044ffba6e1e306'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
