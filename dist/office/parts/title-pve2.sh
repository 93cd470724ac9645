#!/bin/sh
digest='dbfb50e1bae51e1cb2d7b819621db277178c1943e4bf02b1f36b61463a107a43'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
