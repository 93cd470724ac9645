#!/bin/sh
digest='3ba9fe475b5fda0d94a591712a9b5b6b59bc8baa5348d2dc6312937d8b6c372c'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
