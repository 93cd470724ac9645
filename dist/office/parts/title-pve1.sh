#!/bin/sh
digest='1dc95d4ddc6ccd70ca05a5e8287dfc64210032eab0bb3c28e527bc1d67d84d34'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
