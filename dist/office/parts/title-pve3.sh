#!/bin/sh
digest='9dfc4f1b39272414eda619735a9cc55a3b4acf996e5286fb5e6bcdf63884833a'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
