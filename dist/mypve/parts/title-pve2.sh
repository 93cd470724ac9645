#!/bin/sh
digest='e19415b1ba37b59d692153d8b672efe93164e1c2afa36efd0d11ff2a3fead762'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
