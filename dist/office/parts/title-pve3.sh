#!/bin/sh
digest='7505aca184e59760b105a2785fbcd318a1b6dd8d46d5d4071aa9c4628c3ac3c3'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
