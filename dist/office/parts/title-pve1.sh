#!/bin/sh
digest='b91efe6cc2f58fc02c613e4a37b066c3d431795911da7849ae738aa38282aef2'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
