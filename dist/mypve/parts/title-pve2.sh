#!/bin/sh
digest='ec8ace70269a8c2a6327723648baf6af065fdc2ec396a9601a53f4c616f1113b'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
