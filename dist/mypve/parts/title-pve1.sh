#!/bin/sh
digest='91bf4c9c7cb1bbb217436973ebf0b3e7eb2c65eb475337ec36af4496cdeb53d5'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
