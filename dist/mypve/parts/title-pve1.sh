#!/bin/sh
digest='b978b45bd8e8d2b7048759606e40a32bc3b893b416dd87bb1c662cec85bcbd36'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
