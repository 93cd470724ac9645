#!/bin/sh
digest='2c1a8ab2842e434124ca13dab2b0ada4abd9cd0116a2421ec916341a2e4901ea'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
