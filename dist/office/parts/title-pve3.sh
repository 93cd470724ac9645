#!/bin/sh
digest='e34a2c5af61c016a83207ca3eb5f6e637f78f9427dbb74e5ddb8e83c695ce325'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
