#!/bin/sh
digest='19b1749a5f50a01bcf3f747b6c52a53b0b82bc6a00eb733310a25c001bc87c51'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
