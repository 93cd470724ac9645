#!/bin/sh
digest='48fba3f3e5381444c7a0d415d728f6fe64dc383175ec9e5779506c2b695aa11f'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
