#!/bin/sh
digest='268fc7d13e65591bf0dbfd43c7adda9b7c6495e23ddb4a3943fb986634fa52a4'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
