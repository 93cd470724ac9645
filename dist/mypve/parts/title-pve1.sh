#!/bin/sh
digest='ec0f5cf1bf466f08041ce30e84b2ec2c4b749a525851f479bd3769c61a59fbd7'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
