#!/bin/sh
digest='86855e0d56390fb6eec432b1b6dd0867ec6e9d45b6eda7c89451823cb154c126'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
