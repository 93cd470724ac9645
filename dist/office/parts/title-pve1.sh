#!/bin/sh
digest='b6927df7e22fd99fd267607391cbdc090d11b84a61030716e7309d00219d6eea'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
