#!/bin/sh
digest='c24c7c5c2c83f274aee771cf9e9b57c6c100324ef5e04f9ac98b9b45eac080ea'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
