#!/bin/sh
digest='b493275843045f2eda2ccd8d8217faf6e882a1a3f1840e6a268c8ee4f00a98fe'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
