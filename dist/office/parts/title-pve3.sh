#!/bin/sh
digest='49dcbf4d791274452f92e0dcae65178401b9bdebd7bc94305956e64a7e1b19e2'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
