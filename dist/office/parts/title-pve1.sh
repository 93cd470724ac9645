#!/bin/sh
digest='e2e600d8425e2d4b79d61ffb693cbbcaee891b6124323fdabca6703a0c81d1c6'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
