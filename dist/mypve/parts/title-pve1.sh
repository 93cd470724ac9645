#!/bin/sh
digest='e645066b9bbd47f93cb713adad9f832c64295f524a79bb48e49539c02527e8b4'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
