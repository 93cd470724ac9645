#!/bin/sh
digest='d9c5e2ceaff493fa0b97a9beaa0b057365b9932d74c37ccdb19911e9632b6d9b'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
