#!/bin/sh
digest='27e0eac3e84489a57d8914eb500e2f91e5d95d98171620b1320a3527fb577e01'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
