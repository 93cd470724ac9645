#!/bin/sh
digest='ae75b2fb592cdd27ef4f450f1be3ae755d1231387856511c6afdb2194b915a2b'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
