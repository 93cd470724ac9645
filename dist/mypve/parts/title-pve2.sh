#!/bin/sh
digest='022cd7add0c14cf0edd6eb9dde2e66ad931f0003c01496ec003dd114315e0bfd'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
