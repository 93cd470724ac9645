#!/bin/sh
digest='b703a70f3e3ffd3d658ea464342c2ae1e84ff075fc833a6fb0d59c121e9deae4'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
