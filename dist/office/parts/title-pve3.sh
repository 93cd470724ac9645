#!/bin/sh
digest='4e17a6c409c704a6f5e5ea92b15cd07005a0579fae43577eaeef5ece92f6df13'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
