#!/bin/sh
digest='9eaf39b900025c888322ff104e655947a31c96c69bb91527df5ddddf1c24ea2f'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
