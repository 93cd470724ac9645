#!/bin/sh
digest='9931c188e14f37ed2627150d72eee73efc4d8ee234f2b880281debbd4a0e2dcc'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
