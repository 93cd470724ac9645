#!/bin/sh
digest='913851fe28615cd0a402d6ef958eacdbd90cdfd50afc4dce37a5f580bd3a5b20'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
