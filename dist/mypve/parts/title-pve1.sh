#!/bin/sh
digest='4ad0ab75591b022cab22de1a004e50fa114f4d119156a985be4cdb143242482d'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
