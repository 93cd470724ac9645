#!/bin/sh
digest='bb8a1efa235b8d5044543419538699b78761865e2e02a425ded53cf53aa3899a'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
