#!/bin/sh
digest='b23e029e6c9f7e0816a71a59ecec33a4ed1c5a2cbcc127bfccdb4f0b8af22124'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
