#!/bin/sh
digest='8c40c45f0b04f5b64db1a2ac7c0680f6d62313b41873ebca6c4331c002141193'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
