#!/bin/sh
digest='4d1037de16ce5118aaf4fcd42e6308a508fa81117ce71b3c0bf4ada0f3983474'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
