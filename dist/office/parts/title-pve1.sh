#!/bin/sh
digest='8dd22ced8f0093d4c4844822ba67a558cad88641d16b0381adbcf534cd1ab5aa'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
