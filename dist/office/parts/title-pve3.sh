#!/bin/sh
digest='740edfb8732905c7a8118d2c8d084c00e61f1a119ae12ecc177ab5b1b5554f3f'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
