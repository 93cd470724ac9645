#!/bin/sh
digest='78350fe85adbf76eac67645575b58f12cc19b326e786c5e6a8aedb9df093c262'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
