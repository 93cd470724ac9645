#!/bin/sh
digest='8e12431aedab69ae4eb3d7c21e36ee477329d61e0249715e2fcc9e2bc3984c2a'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
