#!/bin/sh
digest='ab9ee2eaaaaec63a63ba30ad60f27fb13731fd68ae4f55c8e9626c43b54dbbf8'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
