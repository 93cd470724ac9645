#!/bin/sh
digest='94192d69fb54bb15f30b053e869843a88cb6e17ad8c352a09e7d8fbdc26ea35f'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
