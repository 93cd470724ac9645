#!/bin/sh
digest='e7894c1f457464596772c1a1df01a9b451dd4df32ec45e0d8e5b2c1ac67f193e'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
