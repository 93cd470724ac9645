#!/bin/sh
digest='8669e9b0df46d58b5c1fcee4a3a05783e0039701ff87ca69f5e86b5ab8b22ddd'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
