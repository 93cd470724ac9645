#!/bin/sh
digest='71645b19ed9e88c0e69234edb1ab1035dfaeb575c37acf4e59b3b896384606e1'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
