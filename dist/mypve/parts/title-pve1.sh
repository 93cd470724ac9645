#!/bin/sh
digest='befef4827e9aae8fc2c5144b871d53c8155f7c0ed56175bbf0bd5091b1482b04'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
