#!/bin/sh
digest='5337b1de43e33e3c7eae90674c4ba2d5f1f22e941b16e72ebcf5230ead2eead6'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
