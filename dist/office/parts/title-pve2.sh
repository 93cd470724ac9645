#!/bin/sh
digest='a66226e1ff46dba88e66daaf4396deb1d941efd53f052b4abec5ac2ba55b4d9a'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
