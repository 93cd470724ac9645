#!/bin/sh
digest='a56663f09e4ee06c944adc1a83f8990b51a6217bd3c1e4d19a5fee06e92aef55'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
