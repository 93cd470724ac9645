#!/bin/sh
digest='828383d568774cc8a7e475ac04ae94e579ca324b8e68319287ce81991b0e3289'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
