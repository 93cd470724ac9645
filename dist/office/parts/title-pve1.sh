#!/bin/sh
digest='e0090e31a7e371c07f7aa3eff9411576cbffba618fd046183eb00da9cad71c07'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
