#!/bin/sh
digest='359f60c48da8e7ae82a843274e0428411406170281cb1b3e5b63116b8ec93dc9'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
