#!/bin/sh
digest='c387a94c7a655c27174ddb2fb692bb5ad6630f7b24bc0eab03493a7c9ed60490'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
