#!/bin/sh
digest='d78c915c21d5ca6b2b2c9c2d06de384dce5eb4a7665c4daaaf616d12b8c93ddf'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
