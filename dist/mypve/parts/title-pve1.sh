#!/bin/sh
digest='2868b26d959284eeb84002610002228fc0a9aa19750cd33641a9c63dc5ecbe89'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
