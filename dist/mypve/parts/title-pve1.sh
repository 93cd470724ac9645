#!/bin/sh
digest='17ba0d26d1da1faebcc0d86e33d60f157c08a9364fdf3576396cf25a0da7b9f5'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
