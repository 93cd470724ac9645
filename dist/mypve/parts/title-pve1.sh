#!/bin/sh
digest='0c1c439590c1a20a5bb0e2870d5a461acbc3579a9692e93cc9e068c3d9fb86ee'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
