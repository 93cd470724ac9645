#!/bin/sh
digest='f370565ab6af381fddb1189cc91d674404e02dce0f4e34bcb37ce1c3efae68eb'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
