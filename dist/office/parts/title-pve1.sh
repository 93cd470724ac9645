#!/bin/sh
digest='0df27471fce6815bbc2a69f97eb6a2ae7dbc2bc8e6c4f578f5e3caef2c991f0e'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
