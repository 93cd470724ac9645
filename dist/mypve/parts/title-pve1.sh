#!/bin/sh
digest='cfb4bc9e89b89e55734cfbad4558e47b2305d388198000d25e22827b9da674ca'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
