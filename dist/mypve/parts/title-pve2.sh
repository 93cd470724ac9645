#!/bin/sh
digest='653c0055fb55e566d9a8d887091ae6ccbfce5d19c0b5d6aeb0e999ad03f76e2c'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
