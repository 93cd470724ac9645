#!/bin/sh
digest='7a1fd65f22d830377326fd2ac59b01c7546e16f36cd22fb49bf2438ea7c5b558'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
