#!/bin/sh
digest='2dc5c23e48f82366380fcef959cb43ad1fb42c34355c5bb5a619ce443425f988'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
