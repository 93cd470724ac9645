#!/bin/sh
digest='ab7f556d5cd7aaf26a5de364f17c3a350fc6536f54a5e313777be3b2c66df669'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
