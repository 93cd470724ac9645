#!/bin/sh
digest='57c0dd88103758651aa3a0d68208f1a3c169cd89866206ded699d5db1ba7e054'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
