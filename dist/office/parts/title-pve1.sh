#!/bin/sh
digest='b9190174d2a552f188c3e8768deb7a76b84b7d5101fa555795aeb3fa878b67bc'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
