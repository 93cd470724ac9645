#!/bin/sh
digest='8cb4375ff5b01441f1cb8b77f27b62b38dc257d61d26ed759c8e8872b5930d59'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
