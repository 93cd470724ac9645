#!/bin/sh
digest='d1beadeba8de017e70b62073471c2e4fba90321e38496cca42cad2eb5484e672'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
