#!/bin/sh
digest='0bb54884dd869f8ffca2110d0e334d13c1056d647c06aecf649bb87945e87995'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
