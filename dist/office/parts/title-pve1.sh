#!/bin/sh
digest='dd34892b4ef2bedeea944f0dc7d50d2d5ea99f8ca54cda41db100bb26074de8e'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
