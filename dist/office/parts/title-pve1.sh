#!/bin/sh
digest='c1d061b7b9cc23157be8b35f9a046f70570e97125f7bc99191d5244d8978e935'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
