#!/bin/sh
digest='7015229db2358eaf90c4e818ffc64bd87431d4d89f4ab801d8e603bde880a8d0'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
