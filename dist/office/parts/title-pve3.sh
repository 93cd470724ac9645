#!/bin/sh
digest='6d319274808da073f67b05720bd840ce175a4c4d727c1bfa4e44c9a4127bc1a2'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
