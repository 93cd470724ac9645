#!/bin/sh
digest='52760589fc48355a3e545de555323f00e331d750a211dff96ad2f7f3c13c25e2'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
