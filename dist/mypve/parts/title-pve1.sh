#!/bin/sh
digest='94b205dd579929b3ebc2f465eaafe754fb028c89fdc3668dbe40be0cca96f3ad'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
