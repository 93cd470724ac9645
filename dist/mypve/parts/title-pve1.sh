#!/bin/sh
digest='e4161879936b29f950838df6bbf95695a89ec1497bf8a6e4cd5ab4761e924523'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
