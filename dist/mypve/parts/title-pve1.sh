#!/bin/sh
digest='3e582438bd04a357412f88cb37314b80166d6c3b38b0c5e4dcb91397542f807b'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
