#!/bin/sh
digest='7f0d3954d2a3fe6030c70e1d4ec67c73b3c443c8524fb005b94d9389f25ccb48'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
