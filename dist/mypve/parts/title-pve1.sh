#!/bin/sh
digest='aa5f5c084e6e3ac1268f4768d241a190c6f3344c1856f0ae3bf9f556319817a8'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
