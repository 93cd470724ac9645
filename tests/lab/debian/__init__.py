"""Plain Debian 13 nodes, and the repositories from which pvegen installs Proxmox VE on them."""
