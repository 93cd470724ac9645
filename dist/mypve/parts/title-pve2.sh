#!/bin/sh
digest='c640da0850e1795cf60da03bfc37742d97c53f3f4e14ad4ec33250776a8d4e72'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
