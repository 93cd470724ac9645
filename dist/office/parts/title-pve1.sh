#!/bin/sh
digest='a53a00f066bc697c478a4112aa077eec30e211a75fb03bfc4ccf64d3984ddffa'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
