#!/bin/sh
digest='b9ed9fba048838a3db0c9d40ab8675051528375cbfef2674ee7a1305aea93664'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
