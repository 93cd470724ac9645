#!/bin/sh
digest='bd58a718c5364ae11aecafab0e68ae8e3324d36d493664897a524b631ea82a6c'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
