#!/bin/sh
digest='98753f2b222bfdcd50a375f80c0232a81b95920eb8c2259ace72ef8a32d7456d'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
