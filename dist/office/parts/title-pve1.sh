#!/bin/sh
digest='5de67d869d2eb24976daea49ff432706adc8e6563e4f53646b698541f1d88c04'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
