"""Facts about Proxmox VE's configuration and the versions that introduced them, used to check, build and import."""
