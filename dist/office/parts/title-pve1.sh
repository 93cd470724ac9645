#!/bin/sh
digest='f7a45ea0d10eb2ca76800b453c1e35fafcec2b54daee1ce50a8900f7b0fbacab'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
