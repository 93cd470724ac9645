#!/bin/sh
digest='10c2a688a777773c69b84bd9895b413953acf172f9cdf839f4c78c7d7d176875'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
