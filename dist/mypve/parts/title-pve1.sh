#!/bin/sh
digest='3bb8579ac96a8a17fcf83c49af5f8d4a82169b5cf73480994cb22fae92c182c3'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
