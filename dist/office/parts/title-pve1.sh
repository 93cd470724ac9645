#!/bin/sh
digest='c9137cfcc0c1c178e564d523ef6fee89f689ec2a7e308555cccccc18db9e6b93'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
