#!/bin/sh
digest='c1b1fe81d322ebf9ab196fb0b55fc231ef840d61dd925b72e8b340d818416186'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
