#!/bin/sh
digest='b84166cff255782380b6bedaca1fbb12ee5b00be6c651895f944bcfb4a161d22'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
