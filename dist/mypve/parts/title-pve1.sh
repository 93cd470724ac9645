#!/bin/sh
digest='d2dba13a4e871c806e2f20be48f912bc22a35c4bbbf9092e81bf2880eda02bdc'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
