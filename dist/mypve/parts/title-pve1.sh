#!/bin/sh
digest='74b269034ff7028ab76151f3cf0bb5d10288b5cc302509bbda923bc183617f0f'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
