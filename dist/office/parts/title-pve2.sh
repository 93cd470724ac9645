#!/bin/sh
digest='f374ffbf6ed7c869b741eca8da504c2a49994d5201cb29a986c1e01f055c1ba9'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
