#!/bin/sh
digest='a5025acdbee0df6c3d611f77e91acf79e348fabf81afafa8fcc5b657023c8fb5'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
