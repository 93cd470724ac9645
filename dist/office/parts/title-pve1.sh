#!/bin/sh
digest='5d1ead3516331edda2f855fe164a346d69709a9ae76b4bd709bd4016815d7328'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
