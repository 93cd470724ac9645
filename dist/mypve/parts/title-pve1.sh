#!/bin/sh
digest='485b6b6f3ee58d7eb97749c62ace4e575cd91322717d13cf02c05f644089495e'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
