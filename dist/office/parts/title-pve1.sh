#!/bin/sh
digest='d06f10a166cd54b2a7091849e374e9a58293f2609820e97fefb5ee94ef247192'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
