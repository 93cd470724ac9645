#!/bin/sh
digest='52be2aaf453f8e969b3709a3aad2dd0cc294873647ffa2b195f9d57cf2093845'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
