#!/bin/sh
digest='eb67c1fd9a82b3977988cfc1fb9169624cc1ba4bfacfb4d77776b752562b9521'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
