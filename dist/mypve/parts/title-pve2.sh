#!/bin/sh
digest='462232d6e78f08a75f9d15a3e9e957c7a3a7f927f784846de520d1cd7561d85d'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
