#!/bin/sh
digest='3771930630abb18fc6fe918c26f7c9a4a2c78add5c1223d76fd0bd3e2131d152'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
