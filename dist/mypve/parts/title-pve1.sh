#!/bin/sh
digest='5180e380c97bce4ae67352b2dbad161cecda376bd9b8e948957c4e8d15fd9c7e'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
