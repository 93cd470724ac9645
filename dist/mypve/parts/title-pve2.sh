#!/bin/sh
digest='395bd25ad5f4e55d7617017c52455ef6fa65af1f66efb1250cc67c1e9c54fa76'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
