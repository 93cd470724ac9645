#!/bin/sh
digest='39fd28d28d14a2f730608e30a791d1cfe506a71be0dc0c940e4343af66ff67cd'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
