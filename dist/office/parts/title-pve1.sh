#!/bin/sh
digest='49fb7a7ae86bd53dcd10868ce8253ee0fe2cf4521430fb1bf6f8489affb46a23'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
