#!/bin/sh
digest='a6e420eb012d8c1ee861cc7e5fd829c1b23ddc053f2d74b9531004d198085699'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
