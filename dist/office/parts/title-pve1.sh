#!/bin/sh
digest='ed65951be2644a12985ed2c0b75782a087c3a6734f86b6d0a586259d588890b4'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
