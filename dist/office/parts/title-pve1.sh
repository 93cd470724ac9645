#!/bin/sh
digest='018bacb2247279a03afd951da2f2acd64d32f68ed497db7c1ac84bd6e9acc98b'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
