#!/bin/sh
digest='cf3076b08317c86935fdff053e7eb21d43ee7e3ea18ba0acd6c0c27c2edf4bd6'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
