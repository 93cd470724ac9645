#!/bin/sh
digest='1a0c6e28b72c3aa0b3eab76630daf23fa1d15e05097f3f34366b472eac53bf4c'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
