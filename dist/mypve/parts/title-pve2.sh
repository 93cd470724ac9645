#!/bin/sh
digest='159f16ab5083ec12903f22e5e85eed1b1638191415ce5da0ceb9cd542ec25f27'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
