#!/bin/sh
digest='9d0ca55ff6eb458877b301489482a8e14b50e86d4c18cb1f1db006cbfbcb3704'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
