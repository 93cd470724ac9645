#!/bin/sh
digest='6c18d52691d0d696bcb7a159472aa25d069a019ba909134133140a35e28dde73'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
