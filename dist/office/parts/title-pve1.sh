#!/bin/sh
digest='0a6380d2cf4e41f17336f920dd3980925b2da4684423db45dbfefb590a867955'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
