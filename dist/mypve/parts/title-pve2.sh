#!/bin/sh
digest='5750f725c9d14900ec78633fbe6b7d167b9496f3e451b3384c8fdb4e124ecfba'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
