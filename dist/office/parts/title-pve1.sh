#!/bin/sh
digest='63e056e3c1fe9005b5ee4c863de88515e24a2f577cf26aa2051ec7bed09e9ed4'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
