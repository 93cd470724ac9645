#!/bin/sh
digest='245d9ba9a482eb06885c05fdbe11ad6c96418a3318eb980415cd24aae005796b'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
