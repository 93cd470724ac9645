#!/bin/sh
digest='8e25da6bbf4bd071bfe8f09cc5c7f756aaa0d946dee89e2e5465a4ccbf39e7a6'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
