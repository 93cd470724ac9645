#!/bin/sh
digest='8ba8b94990ebcf58eb8fc11ce5f9c4b0c8a87bfb8978350c881622c9c92b6769'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
