#!/bin/sh
digest='354d99747479ad30c2e063d9f81ca1df50816fdfdf2e5dc8bfb4508d48e2c33d'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
