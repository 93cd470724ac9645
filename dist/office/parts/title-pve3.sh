#!/bin/sh
digest='9c8aeeb1388713e6d28abd9b4b892b670e162339d6c9ec307a291c897edd9fb5'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
