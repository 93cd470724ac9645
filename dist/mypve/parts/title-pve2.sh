#!/bin/sh
digest='55bf8ce93962d4845388533614eaf6c1f6bb077ed5c6294c93f7adc5f56cefad'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
