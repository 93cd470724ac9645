#!/bin/sh
digest='471cf94d02b24cfb63fa28a282b9f04e77114b47df21619d3f25b0939cadb9ff'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
