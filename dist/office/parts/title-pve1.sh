#!/bin/sh
digest='63fdff16e1c8717a4e45366abf7bcc87ea19b41b7b2a7e71668123e22b33991a'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
