#!/bin/sh
digest='4157badc0be4fab356ac724d2ed6b2004e25cfb5a602d103f31e542874ba3824'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
