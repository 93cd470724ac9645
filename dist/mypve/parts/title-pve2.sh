#!/bin/sh
digest='943eb9ab01549987a1ed60fb130f3db02d657a82d36728975df9aa3eaf7bd493'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
