#!/bin/sh
digest='a52eb471409b82a804d40c299df1edb8ca6731cad22f0c8b8f603ade55636aab'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
