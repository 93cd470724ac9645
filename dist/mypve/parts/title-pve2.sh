#!/bin/sh
digest='9bbcdb10768c074496d43cb6075a434ec48de2f5e0db6c3be1cca7ca47135269'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
