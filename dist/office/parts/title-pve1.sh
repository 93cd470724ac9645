#!/bin/sh
digest='5e3a94a9ef9e2ccedd98f29654d3ada89265dc5472daa80cec160372444d8f21'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
