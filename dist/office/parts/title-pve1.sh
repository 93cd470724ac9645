#!/bin/sh
digest='043aaf02c70f6d52675f138c67322597d0caacb5b9280848a5d48feb9b789292'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
