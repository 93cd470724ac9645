#!/bin/sh
digest='bd73286cfb7e9530a26b521ea46f1225f9a195fe16b207fc83b7280927e7092f'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
