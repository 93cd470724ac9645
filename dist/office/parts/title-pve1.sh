#!/bin/sh
digest='9f6f4d342322a03b711dcf59f71d10e9cace46f100d99c1633261df9f3c23df2'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
