#!/bin/sh
digest='9d699ae2c9579364c81e2618f98193ca6d7d7b8cd71e01a99d3094e4460241f9'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
