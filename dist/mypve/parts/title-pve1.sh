#!/bin/sh
digest='6254274dc50f5f7d34cc78aaa6078651d2206a9f21caab8c2d5e6e31d59cea91'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
