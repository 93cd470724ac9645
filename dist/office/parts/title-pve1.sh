#!/bin/sh
digest='406ce339cbffd20fc23b3ec4e56b41ef90fe34d9b96927d33d20dea26c2df12d'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
