#!/bin/sh
digest='00df4b1b8f925be1179daea7ef8b1324d6a1bdee939fe2f38e856ffbac2c52e1'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
