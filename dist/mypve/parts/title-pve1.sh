#!/bin/sh
digest='362fd1b140aff74ab224fd5ec146a8ce45c1188cba8dff66a9ff5f7232ab648d'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
