#!/bin/sh
digest='4e8dbce9d711e49fea5e823827a1702cdcd7897292766c1a095d15398f7e7448'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
