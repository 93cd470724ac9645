#!/bin/sh
digest='9955150d51e62d7443d6d40998cd93a7f767d91c7b36eccd987165e729f9fb29'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
