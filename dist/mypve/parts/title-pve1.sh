#!/bin/sh
digest='75841f9dbc6a3b8c522ac0d474737189d27909ca9246e50cfeefd48ed14c88f5'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
