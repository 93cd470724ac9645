#!/bin/sh
digest='9c25fc5f03618c624816d5fa7d7ade73eddc30747c0b420588d8a6bcf1f038c4'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
