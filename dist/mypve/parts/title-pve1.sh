#!/bin/sh
digest='458529cbef21e25551ed7108063c3e29ad64ffa461820c133406fe6b0878be5e'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
