#!/bin/sh
digest='7f6e3624e4987aa9bd265b369f41b76c1b14e286ba59c98bd13fdfa37687b99b'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
