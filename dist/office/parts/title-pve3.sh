#!/bin/sh
digest='7cee1cde099308969b5441d188a73eb9d49d7a98a32bef4db271c45280ecbb0d'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
