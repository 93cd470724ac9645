#!/bin/sh
digest='e777124914a5be85eb6a62abf7dd2416e71913fe92b1e1b1f2f1e26c3ddb0828'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
