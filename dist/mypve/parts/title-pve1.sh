#!/bin/sh
digest='9672917c84228a471e28c51ce977793ad4d81cd79dbad5738c492c634795dfd7'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
