#!/bin/sh
digest='dcf152f4db02c87462813c90801ac20bf8aa6864dfe9c59678c8548fbe9772b7'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
