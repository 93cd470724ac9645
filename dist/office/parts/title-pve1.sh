#!/bin/sh
digest='e0533e49ee5bc8afd740a6d5489d28909025a6963da148cc3e85a80c9d7ee1e5'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
