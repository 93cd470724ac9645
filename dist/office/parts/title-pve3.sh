#!/bin/sh
digest='fd0a324fec0cb9a58a8ca6222f147ddcd20876ad05cf7f02a76718fc69002901'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
