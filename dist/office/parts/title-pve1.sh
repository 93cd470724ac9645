#!/bin/sh
digest='7fdeb4880ee9e1474893ffd88eb7186a4c82bdd28b5166a5c7c70076aff38fa3'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
