#!/bin/sh
digest='5c31ad16957821efbb75ff879a652ff093403706dfe3ebaa68abca8a33cabc73'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
