#!/bin/sh
digest='93820e910b73eb0f23e1a5f661540b7ffe21b153bba505ac46ec19088f68904d'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
