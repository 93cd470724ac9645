#!/bin/sh
digest='1a06ee9466ceb66053f3ae8a5a1c26a26087fb474272d211ee342331cb8d79e1'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
