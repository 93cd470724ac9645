#!/bin/sh
digest='fd3d996532157ea5a56fb509d6dd08c736cd11d7fb2292ca553e3b86e8f8f6a6'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
