#!/bin/sh
digest='ceb240f88c03658b4a71ac18aabc9f2a554146670af08c781c9581339587e357'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
