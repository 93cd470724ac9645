#!/bin/sh
digest='a4e5051f349ff6fd5bcc5b1120c0d93595686e28ebc1e5ea0738913b2b2b9426'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
