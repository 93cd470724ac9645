#!/bin/sh
digest='85b93d9cf67dc17ff6b8d0bd0f4840c03a986a256f68291ae9ab2bacafff8499'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
