#!/bin/sh
digest='e9a12da3ff0d251ae9f2dab635b665ee3b9de6adcd316f9b41aa35774031af85'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
