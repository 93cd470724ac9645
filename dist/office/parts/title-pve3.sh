#!/bin/sh
digest='b935ade5b82487b8adbd129e9fe6bbb7e9a44d54f6b1abc0b5dea360aa869042'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
