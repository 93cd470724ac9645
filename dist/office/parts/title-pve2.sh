#!/bin/sh
digest='95a676acc57f21309aef8c5321afa74bf108965cd1e6017645bbe8fcfed0cbc4'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
