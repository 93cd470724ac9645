#!/bin/sh
digest='0437102ef7b89f1ca2bc0eb3b4dc26643fbc6d5de587341164aceee53d841bd2'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
