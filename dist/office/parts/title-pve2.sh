#!/bin/sh
digest='a91a757a9cb783d1089790f9590d27cdc38a4745d1fe4cdb0f78e9261abe19a6'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
