#!/bin/sh
digest='c6e1ca4eacd322fda1b191b38a7120b992eeceb337bdb4559138dd879167f18c'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
