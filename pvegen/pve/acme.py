"""Facts about ACME in Proxmox VE, from PVE::NodeConfig and PVE::API2::ACMEAccount of pve-manager."""

from __future__ import annotations

# Accounts and `acme: domains=` came with 5.2, but pvesh has --output-format only from 5.3.
SINCE = "5.3"
PLUGINS_SINCE = "6.2"
# A node has the options acmedomain0 to acmedomain5.
MAX_DOMAIN_ENTRIES = 6
DEFAULT_ACCOUNT = "default"
# The built-in plugin, which answers the http-01 challenge on this port.
STANDALONE = "standalone"
HTTP_PORT = 80
PLUGINS_FILE = "priv/acme/plugins.cfg"
