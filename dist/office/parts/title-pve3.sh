#!/bin/sh
digest='6b3ab32219a9977173e6edd4b4da77ce4911fd8caa64e84da0beaf785be40c3e'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
