#!/bin/sh
digest='d7f1eaecd0e5a4c0736f9f144bff2060cc03d5f24f94d1363dd65552d4465795'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
