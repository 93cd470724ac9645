#!/bin/sh
digest='8e296a8c0d4a0f84e9f8c37b2205172209b6468c8d0287adbb83b2b45ab272fb'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
