#!/bin/sh
digest='0833d25c2fb2e400ab34da06b26630b41fbdb895e10314ea8a3d30b759d412fc'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
