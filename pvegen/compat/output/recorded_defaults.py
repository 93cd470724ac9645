"""The default values that are part of a description's checksum, because releases up to 0.16.0 have included them.

Never add to this list: that would change the checksum of existing descriptions.
"""

RECORDED_DEFAULTS = {
    "Account": ("sudo",),
    "AcmeDomain": ("plugin",),
    "Bridge": ("masquerade", "routed"),
    "Cluster": ("domain", "names", "join"),
    "Directory": ("add_storage",),
    "File": ("secret", "directory", "absent"),
    "FirewallRule": ("enable",),
    "Limits": ("unit", "network", "quorum", "join", "api", "ssh", "clock", "password"),
    "LvmThin": ("add_storage",),
    "Network": ("address_on", "bridge_name"),
    "Service": ("state",),
    "Ssh": ("trust", "root_login", "open_minutes"),
    "Zfs": ("add_storage",),
}
"""The keys, by the name of their table's class."""
