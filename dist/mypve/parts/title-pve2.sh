#!/bin/sh
digest='e538df93aa82bead55fb16ed116e99b3f6a4519fab5246a87e8b3f48778abff1'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
