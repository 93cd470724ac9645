#!/bin/sh
digest='800c936be1aa4a2dc1f9657639c4085ea212b5d80dceec8963b121fbcc331004'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
