#!/bin/sh
digest='89be3e4ef50ddb0c8a5f28492a328ca79af8c40940c741a8ace1e0f3f0b3701a'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
