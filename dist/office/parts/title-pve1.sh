#!/bin/sh
digest='d47406d91bc940f86afce8b40dbac5090fd1b78507d537ea934c411c3e44d985'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
