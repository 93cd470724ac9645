#!/bin/sh
digest='ea74b1b1d40c076379ec24a305c1b9fcbd51b16dd0054b010208ab50103d7fab'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
