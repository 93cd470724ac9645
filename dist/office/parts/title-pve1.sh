#!/bin/sh
digest='22fa479ab13c046d0822184a9401bd0e94d5e8a921aa2a1755c05b8f42076b07'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
