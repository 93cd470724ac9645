#!/bin/sh
digest='6c1939d75afabacf45a91cc8830d2e6dbaaf13207863b95ac7b6f30537b6b7b3'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
