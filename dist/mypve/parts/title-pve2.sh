#!/bin/sh
digest='a6a72ed953a3220df865e73d50b5a8b84921c05b12e2ab9a75b49a89bb142304'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
