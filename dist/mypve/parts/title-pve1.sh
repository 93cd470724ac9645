#!/bin/sh
digest='474dd98543dd65c2f822e2d138008a33c9436c11668c31bfb44279f6c1fe79f1'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
