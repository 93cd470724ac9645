#!/bin/sh
digest='958114856a0806e9f0155cd8a3f452bcf8bd7c68ad4f683fbbb38358cd065f45'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
