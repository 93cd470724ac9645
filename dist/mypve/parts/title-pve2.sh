#!/bin/sh
digest='7e2655b4a1ebdcd4ac056fadf0c708cdab3fe6bf951faffceeeeec0cd09241a5'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
