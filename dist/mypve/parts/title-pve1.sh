#!/bin/sh
digest='20890b7bed3eedb9cda9031635162ee0abc23397561e30bb1af4925408938006'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
