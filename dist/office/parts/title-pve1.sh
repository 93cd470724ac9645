#!/bin/sh
digest='414faf1d7d87d65af590d863314a046d21fdd264f8ce74ce3795f1817f6ba4da'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
