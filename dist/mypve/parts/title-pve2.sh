#!/bin/sh
digest='08628f4cb60bb076958f953e2f6a38feb1abc7978985d527bf31b646fe6c95c7'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
