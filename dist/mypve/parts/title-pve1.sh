#!/bin/sh
digest='e61ac1f51dc0fa487f1f5e2d26e618976d01882daea22e23b6c53d4e1d073bbb'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
