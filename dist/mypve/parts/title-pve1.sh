#!/bin/sh
digest='854d9182a846d200dfce3f0a1f53bb40c8f559a6d1a49ee25889044b39b8d6ba'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
