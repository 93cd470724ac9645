#!/bin/sh
digest='77790cfcb28d9a8da18ab8a30db08b24ef62c474149e6306e3287db517f0a736'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
