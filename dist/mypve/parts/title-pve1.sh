#!/bin/sh
digest='15fc5c7aa035fbb76575d7bf32a96b6971341d6fe1fc9654da2bad88a5c17d0a'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
