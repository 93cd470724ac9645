#!/bin/sh
digest='f00dcff9464d5b38d18bef1017195ecba4cd3bd2dab990703255bdbdc10b5f1b'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
