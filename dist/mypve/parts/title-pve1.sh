#!/bin/sh
digest='6e4ebf9151ba09d4083483a68a97ef5049d573fd11655717dcef721d070d4386'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
