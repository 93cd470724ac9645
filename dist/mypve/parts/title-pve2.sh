#!/bin/sh
digest='55b41470c1afe8e330864594918bcf4917f7f9d2cb2601f6b2c6a1433dbc5764'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
