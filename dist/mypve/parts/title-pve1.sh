#!/bin/sh
digest='8f1b55ad994776907ab7f6842e1f49e97d60e95c547d6f505484ea568a597cde'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
