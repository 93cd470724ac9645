#!/bin/sh
digest='ed8876f2b41dc1f4b423854ca98f8fa42ed3f811953bf3fb6b7e99165af3a38d'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
