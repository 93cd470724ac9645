#!/bin/sh
digest='fb63eb85ba7a828a5f90a596dbe420bdf258b89dbbf81008fc57cef7622d5e5b'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
