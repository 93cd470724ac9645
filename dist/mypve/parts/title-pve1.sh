#!/bin/sh
digest='2864d17dfe3e04aabc5ac2f7b3ca093bd27feeb6c37e59debe3d931bd435235a'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
