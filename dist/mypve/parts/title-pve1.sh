#!/bin/sh
digest='f76b2d1ff36913073e5a307dbbf00479c0cab0b2208b95f9d28e8b54e76b524f'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
