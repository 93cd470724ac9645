#!/bin/sh
digest='45580a31170072d2ee24f45adad417785e39bfe14e6849691bbb86ab159e0ed5'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
