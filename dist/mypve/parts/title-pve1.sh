#!/bin/sh
digest='9222797adb344e556ac034d07488d50ac427d9dea23fc0b6cdbdeb6b867013a5'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
