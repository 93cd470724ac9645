#!/bin/sh
digest='b48f44dd95eb948674edc344a7c1ad04727d85e1da4726f7091ca3469dbb97dd'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
