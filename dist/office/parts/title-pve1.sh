#!/bin/sh
digest='2f7ab9ecc0d9878bbbbfd8bdabae0231c2e1dfc7af2c45f217a039b45b00169a'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
