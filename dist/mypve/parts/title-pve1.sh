#!/bin/sh
digest='c3ef06833a19eae0452658d75fee0f4c0350d3f07de0e64e996e3cfa1a1fa41b'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
