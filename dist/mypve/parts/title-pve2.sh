#!/bin/sh
digest='984b5e54a8821d1eda6eaf659a439fad5ecbcd57ef287ff65b6ebf28c140817f'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
