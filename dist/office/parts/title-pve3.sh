#!/bin/sh
digest='09ce24632faf6e30a05aa3b2fa3acb0b4243bc3ab33f0c9503b1172e72e954e2'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
