#!/bin/sh
digest='845e3d22998f4cc9bf42f8117d3166c02811800484dfe2e2bf56190971a4b893'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
