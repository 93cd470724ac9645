#!/bin/sh
digest='6517a4d9fad4b0fcba2156cd484e4be0b8b2638ad79af12b42ed17369194b9a5'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
