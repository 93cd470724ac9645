#!/bin/sh
digest='6b4d010a4c8c540a396227aa2534ec2d64a4439cf924668adc103937ef48e6cb'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
