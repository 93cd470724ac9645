#!/bin/sh
digest='a2881e8ad3e1b13c2e1fd8d0defcde8af1d86272fda08c3c71e0d9cb996bee29'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
