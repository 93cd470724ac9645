#!/bin/sh
digest='6a725a161bd2e8e311de250479f01edd2b91d17b4d82496bdb1fd0d5e4e62b59'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
