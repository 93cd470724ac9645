#!/bin/sh
digest='39ccea1917bffe54cb9054455eaf9ff3180d79ce97e227c8565a996a0bbe36e2'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
