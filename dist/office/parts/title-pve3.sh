#!/bin/sh
digest='df1edaddf35fd6b89f84b2e56cade18ba78dee03acb5b004281b5a664cff3e4c'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
