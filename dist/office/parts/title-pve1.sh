#!/bin/sh
digest='0a70868185b7f134c57af4a142f619637d768abf4bdf81868b7f181fc133e59e'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
