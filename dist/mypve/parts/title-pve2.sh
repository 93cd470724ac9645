#!/bin/sh
digest='f21a9e6cb185c1f0ce0674367ee45c58f62bc5d806892fad2c84038c18ad4b32'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
