#!/bin/sh
digest='6c714b75edc31325802bfdd951c00720bbf1428737ea912b9b287389f95fb1d5'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
