#!/bin/sh
digest='d8d1fe39519c07a5f3cb2320a3aac2a692130716bae5b3138a6c6edf282d97f9'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
