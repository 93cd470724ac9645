#!/bin/sh
digest='51b8e23d9397c13dfebafebe2f37681d6ee1e04282050bedb92cce66a65dfae6'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
