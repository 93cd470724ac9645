#!/bin/sh
digest='df130dca831b2ff41648eda0835aa804da584bea78b08ef6ca9936b8e32cc9ac'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
