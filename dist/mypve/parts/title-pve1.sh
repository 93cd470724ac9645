#!/bin/sh
digest='cdacd35b3283151df927575becea00dae07295cab63b0595882c5dcf82ccb391'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
