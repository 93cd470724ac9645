#!/bin/sh
digest='dafe93ca177eebf1c6b72bdfd3b77576f590f5a947bd79c1ba043873e8379bcc'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
