#!/bin/sh
digest='b5b838e29193537fc7872b765839936744acb41a82997e681c0c6d4aa3ec91b1'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
