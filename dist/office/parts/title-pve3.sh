#!/bin/sh
digest='59a3e7f15f4531dfa65d537dc2af44c60748a4fa6dfd3c0b4ea5646bb79d52a3'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
