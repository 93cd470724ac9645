#!/bin/sh
digest='13064175e67e0cb15ff644defa6eef01c0fb2eeb00a57e86550531efb06e6c88'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
