#!/bin/sh
digest='f5fdc5e1d2404bd22c902b2cc9f742c1ba4be1c8b29ffe70ee739878f2697184'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
