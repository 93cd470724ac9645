#!/bin/sh
digest='80198cb58e232d47ed9ff734c236183a31f80f5536c61a0a80c517ca9344ac5d'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
