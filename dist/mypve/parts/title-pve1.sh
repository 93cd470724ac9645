#!/bin/sh
digest='7b2f635a4142add3c29c9dac6fdf7b2c3bffd6b20d84acb823eadd09f42d5b77'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
