#!/bin/sh
digest='f9c7b10b680832e77dbe1c511ff559be3d202a91b63d102975e4edaa085f8663'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
