#!/bin/sh
digest='9640c0300ea11a98c23a2a63d6cc8ba61973efc50f50a9accf0b2f945a1553e4'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
