#!/bin/sh
digest='4f8d469fe58e3ad9d95f5a31975461998610faa7ec64f55de7bb5336a9b158e1'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
