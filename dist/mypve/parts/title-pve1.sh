#!/bin/sh
digest='4dac9a72b7f5702073743dc913cc11135a09eb50909158eebfce6b948a3db2ab'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
