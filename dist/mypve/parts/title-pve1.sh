#!/bin/sh
digest='b169d2f8eb64c1effb3f96f6f820874d2e86c4735da78add30ff0ef8ad54761c'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
