#!/bin/sh
digest='50a01d85826711b574625520dc8f2f055022f7501e44b684f3151c4dec7d54a3'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
