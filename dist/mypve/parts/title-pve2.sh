#!/bin/sh
digest='59d786098092f61ff2c88c57f05ca54dbfba0f7ab449cdd4735f84195bcae2cb'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
