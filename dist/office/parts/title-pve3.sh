#!/bin/sh
digest='a4aa0f45d1a9cb5d840500684826b84ce2ddc06db385a4b37e07e398e85da2a1'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
