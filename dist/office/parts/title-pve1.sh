#!/bin/sh
digest='5223900e8c851f1e6b7086147e44fc9d45a34517d9d5276750b2de136e9c8254'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
