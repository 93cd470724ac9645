#!/bin/sh
digest='0755ed6aab02f510d17a280abea1b95516ec9e5dee0ab3eb5d89fdd06dc26e3b'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
