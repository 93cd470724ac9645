#!/bin/sh
digest='c4a6ec2bfc0dcfe837c75de1a969be54b8b43cd43481b1757c57c49075b70492'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
