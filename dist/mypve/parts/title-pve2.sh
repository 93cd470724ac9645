#!/bin/sh
digest='b2cfea4917209322c46950b9d8e24409eb5995493db3cecbc4434b75045f136a'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
