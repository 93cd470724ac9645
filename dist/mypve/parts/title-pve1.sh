#!/bin/sh
digest='021adc7e2405457678b2f7abd739b686b8be2f0a647eb07871bf9ed0c8908698'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
