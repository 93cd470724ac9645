#!/bin/sh
digest='9a826d9eca33f14efb726983d39c5e3d433841c32e2f0d9f2f39d386a8b74425'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
