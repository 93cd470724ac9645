#!/bin/sh
digest='49a03b324b5811fc53b4175684e7c727629356a81c7eaf453f762366e47fefe7'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
