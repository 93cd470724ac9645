#!/bin/sh
digest='533a8d602277061fd49113d74ffbbab16bb0cebb0b62d5995bb49ecdf61bdb76'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
