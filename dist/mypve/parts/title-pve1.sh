#!/bin/sh
digest='3870f50a64cdb1142dc867d3b266c6d6bcc603bbc2b665c5a9af4062e179719e'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
