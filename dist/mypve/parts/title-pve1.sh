#!/bin/sh
digest='f83da6282f27782c0b075f9bfcf2a6c510c05d75ce89d13ada1b36d70819a1aa'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
