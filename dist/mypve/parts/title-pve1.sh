#!/bin/sh
digest='d18985958f9fbbde8b7bcb107a83c21bc69a81cb496b6fb1bba9cfa9e871da8f'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
