#!/bin/sh
digest='56fb15082021aee6c27b722d9c157c0a77ecb14c657406f123533a8610d1b05c'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
