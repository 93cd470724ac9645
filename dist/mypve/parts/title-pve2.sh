#!/bin/sh
digest='6616b55cbb1f2e8dcfb9bd0dbbbe3b1e0e1b8e910d55c7ec0ed2daf16e5745ee'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
