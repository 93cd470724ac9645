#!/bin/sh
digest='6261d37cd62b83365c360bc7e57f92212251d0452a9a706d917abe8341bb5631'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
