#!/bin/sh
digest='0c0fef23151ebc6799c0e87d6f513a69001a13f662471244c3d311b3edd376b5'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
