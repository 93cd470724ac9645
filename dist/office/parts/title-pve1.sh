#!/bin/sh
digest='f2662a09aaf31336dc78924076e0edb3ca45eac94dc09a971c4aa48fc630c8a5'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
