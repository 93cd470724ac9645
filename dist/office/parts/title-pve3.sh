#!/bin/sh
digest='0147f694dc4f35ff7525c2eb3e1746fd98d238c6a03fca6dec55d26f93c5aab9'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
