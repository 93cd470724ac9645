#!/bin/sh
digest='d7a63bc039173abe2fe46da8d5ded9b032b4dc5dae7ad63d8d36eec8035c5bc3'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
