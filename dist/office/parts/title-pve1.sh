#!/bin/sh
digest='ee609a15b5ec33aedf248538fd48750f48c236f5a7ab886faa0e0a2e8517e035'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
