#!/bin/sh
digest='24ebbf853f1c8692f61ebda66a501e9d38a530abfc67efbe72f556000f4a70b2'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
