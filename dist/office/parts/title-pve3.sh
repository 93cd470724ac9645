#!/bin/sh
digest='d32b3047c0cb1cd19f7c121a709932f2f090609af53d72ce7b87ef99c0ed8566'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
