#!/bin/sh
digest='822d37b9e5f13dedc64d98fcb4d28cf1bf8b0bb32c0423903be794fcc984a540'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
