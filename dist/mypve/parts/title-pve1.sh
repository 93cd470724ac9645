#!/bin/sh
digest='cab808a1c3381586cdb66f7eb594a8cab8de9ff15fd49aab8fa17e8af5e233b9'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
