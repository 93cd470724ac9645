#!/bin/sh
digest='e289c2ecb8346a8a2788865e6bcc09bcdf093c2ee5d97c0102cb361dfff48c3c'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
