#!/bin/sh
digest='ea56638945be0b1afa69b1b5cff17dc371272b8312107e2891aaf26fc7e338a6'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
