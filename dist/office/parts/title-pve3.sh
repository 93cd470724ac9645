#!/bin/sh
digest='81ddb9acf231a5857e39e30fe3670e3dc33511b8f01c0bce301bed961ad0c26b'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
