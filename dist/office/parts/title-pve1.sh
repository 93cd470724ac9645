#!/bin/sh
digest='457ba277c45e97ea62dbf5e5351f6065207f3d43a93ae8a922427ad983ad6464'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
