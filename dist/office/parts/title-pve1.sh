#!/bin/sh
digest='49d6271e8ae6873d6057eb2ab57493d50dd70aa34b9f96f4f9a61d0608bebcd5'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
