#!/bin/sh
digest='0289227aee344eab685c3b8712c319b2293b19367988ec5f6805adaa99a3e873'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
