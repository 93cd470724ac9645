"""pvegen compiles the description of a Proxmox VE cluster into one shell script per node."""

__version__ = "0.17.0"
