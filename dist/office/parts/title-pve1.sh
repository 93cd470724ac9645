#!/bin/sh
digest='18cbc53342649fb085099480c4a908f062dbb1c360a9e30f4a566002e13b55d8'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
