#!/bin/sh
digest='9991b92523c968a1527edb7eeabefbc316347dd14eb70715f8e5bce1b9d5118a'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
