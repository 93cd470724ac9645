#!/bin/sh
digest='fe11ae8f3b46d6a1770c16cd0b598f8528b2b6b3d4bcc48e4fffb6c7cec8d061'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
