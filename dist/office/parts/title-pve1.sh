#!/bin/sh
digest='75c12ddcbac228f097ad6ccdf5d82a12c873a79f0b7b2e51819d3779919375e3'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
