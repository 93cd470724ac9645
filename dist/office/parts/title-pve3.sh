#!/bin/sh
digest='ac20d49c84e7d9c20ecebf4c74b805e107af5973ab4445cb239ed557e8a5b8f1'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
