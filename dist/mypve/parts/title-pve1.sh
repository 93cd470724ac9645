#!/bin/sh
digest='afbc0098ed9a3162d7bbad3a8e38a3dc0f5c76a6909056690cf647eafccf0074'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
