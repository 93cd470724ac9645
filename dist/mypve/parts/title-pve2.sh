#!/bin/sh
digest='76998db91e83949bc6a8dfc536dfe72274ed8c74f1bfc8dff8988823e0b5f644'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
