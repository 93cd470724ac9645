#!/bin/sh
digest='4f77aa1245fbf0dc032a00267ead66547f4166c1314e32a29dde6953fad7a6a7'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
