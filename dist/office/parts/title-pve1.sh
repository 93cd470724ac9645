#!/bin/sh
digest='f03c5136518208a52f412ea376bd5db92e1d5956e789cfcbcd6132fced0af310'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
