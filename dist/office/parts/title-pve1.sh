#!/bin/sh
digest='c2d9a7b5f6990394789ee12c46fb403db80af592193b1ef377469a356b3c02de'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
