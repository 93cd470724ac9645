#!/bin/sh
digest='180aee95e7502454fcbf6c3cf05e6c8237333102595b192349f9b9ced16c8655'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
