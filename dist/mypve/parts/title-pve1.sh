#!/bin/sh
digest='d35bf2370f34ee8d5cd9660a4536a9402bc9d4fe1aaa7fd44b26712c495116f6'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
