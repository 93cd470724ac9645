#!/bin/sh
digest='ae1cc723b8679fe295d72214fdaaf85451a8ac700b06dac9c8b5ff86921efc45'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
