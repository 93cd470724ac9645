#!/bin/sh
digest='3c0d8a1f04f49933f2467e7cdfc024b009e5fd910243736cbfd3f3a493a1dc3e'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
