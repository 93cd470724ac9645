#!/bin/sh
digest='f858f125d45ef0634b5112fce21ed8b78c05cf549645aba40a55a637edf31ffd'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
