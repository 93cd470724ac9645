#!/bin/sh
digest='b6363aadb6abb95b2be7bd52af470fe669d0af96b94ffa8efb422f5fa5709878'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
