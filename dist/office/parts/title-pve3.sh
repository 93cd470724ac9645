#!/bin/sh
digest='ac0cc3e3e269753321f410626d612608a1ab97cf19ee60b4628dcc91b0c5da4d'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
