#!/bin/sh
digest='8b7c8792b5ba36322e8b563da5902c193366b8a522edb69b6a93494f0e129871'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
