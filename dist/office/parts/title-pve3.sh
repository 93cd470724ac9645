#!/bin/sh
digest='2255bfe85d7855948da496c5baa0b19074c640b1e4edceb09f91bd1e7ab3a470'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
