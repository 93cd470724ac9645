#!/bin/sh
digest='704fb90286b490c785fd6cdceff6ae74c59fe511922c9a51f7a0762f83ab2d7d'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
