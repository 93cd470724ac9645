#!/bin/sh
digest='a11505d47ce05191dd2f97f5d1a868d984feede2dc23cb49ae575dd3130a7576'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
