#!/bin/sh
digest='aff38dab13f005a79dff3600a6e95b921487cd8ca2b6cc72460220343c38da86'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
