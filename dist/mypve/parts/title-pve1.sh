#!/bin/sh
digest='a35957e16db26aa9048eaf5cc875f729b7a56dfa19bc2bc147ef89cbc11b1208'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
