#!/bin/sh
digest='4e7f659082e18a19cceed4fa0580b169a5cee05e475ff5332ab41257c84a742d'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
