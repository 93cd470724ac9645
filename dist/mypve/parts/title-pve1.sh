#!/bin/sh
digest='9d7e052e0d3414eba7db5119d069b9de9301f9cb6962e14f18528946157504b2'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
