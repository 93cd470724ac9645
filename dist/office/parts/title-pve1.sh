#!/bin/sh
digest='6d9913f4c662883d146e0b9dc8550762aa59340c563b4fb2c8edf9c19767fb9d'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
