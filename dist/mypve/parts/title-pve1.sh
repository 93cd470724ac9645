#!/bin/sh
digest='098d906da0cbec52641305d93962bbdfecb9fd412306ab510c655df8707e39ad'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
