#!/bin/sh
digest='9712913fd679bc118be68a5ad02d7112fc375ed3b2c0181ebcddae8dd4f3b970'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
