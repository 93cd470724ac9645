#!/bin/sh
digest='bb1a449d564de9ba2732066815fdab4c4ec2397eb4abd330487fc9f93d3f097e'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
