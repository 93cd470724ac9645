#!/bin/sh
digest='e048a2423da61ec6f936f4a8434df45ad472a9fa90b35bdb36aa3eca1eb72957'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
