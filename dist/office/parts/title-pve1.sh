#!/bin/sh
digest='1d44922ab8ca1870a3efc6400b91409b2e32b200bc6c6467b68fda406217b197'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
