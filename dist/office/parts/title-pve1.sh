#!/bin/sh
digest='9c1ffef460d131fda1b2ed02f664766362eb3a8f8cfbfead140fffcda13b5c1c'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
