#!/bin/sh
digest='1066a097d3878655a7f555a845971e5424748d03bf203479ab2bc8383eb68569'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
