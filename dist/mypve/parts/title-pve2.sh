#!/bin/sh
digest='a36c00d52aff98fdc03999a84b1249acc5ed4b5ebac2feb1775e88afe82ca306'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
