#!/bin/sh
digest='ba10080a9d48f8d701cfe8fc3cf900025edf75e41f75f6057afc4220a4b1a78c'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
