#!/bin/sh
digest='1709db0b7bac9deb435d3e24877ec0e84365689b5471a99ffed9bc894816e912'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
