#!/bin/sh
digest='a8f29ee2008b0d9ee1167be76132792ae95da27b171675c77dc8592a0e8981f9'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
