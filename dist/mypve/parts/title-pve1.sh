#!/bin/sh
digest='9e7c7c64592321acb52e70e36ce80b9f60458ed84da89652fdcbca89c74c978b'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
