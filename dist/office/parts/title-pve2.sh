#!/bin/sh
digest='2d387e46bba7272ac1cc9e35d8bb3656b2893a75646cebf318df9028961ac4e3'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
