#!/bin/sh
digest='90de196c5e6809294b55c7c24acdc292cd3244fe7707afed8272df8773070acf'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
