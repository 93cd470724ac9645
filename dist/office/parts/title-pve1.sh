#!/bin/sh
digest='35d30c1f90d929906dd0a4899de0abafc4f4bd96cc1d773879aaa5c86f4069f0'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
