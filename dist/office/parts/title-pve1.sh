#!/bin/sh
digest='f135033cb89105252f9847cb50dbd5f4314481d68daf8bea67e90d2ed5d86e2c'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
