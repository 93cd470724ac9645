#!/bin/sh
digest='c81e6ae78712c2bfb4276c7800a22579e248e2ccfc5ae54ec16654c6b451dd05'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
