#!/bin/sh
digest='e1c94f76973a985e98dfaa75bb7a05204b98641b2954da9f9580a31f4ac5dd84'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
