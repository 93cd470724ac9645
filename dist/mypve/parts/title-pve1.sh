#!/bin/sh
digest='a0c442d4ca70023f311c0543162480aea80a91fbae36337822f89e19aec742ec'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
