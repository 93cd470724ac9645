#!/bin/sh
digest='5b1785663948d89c10ab8572f2bb5f2f4e72e7cc29caba151d6f44815b0871fb'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
