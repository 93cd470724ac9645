"""Generates realistic nodes from parts. A script must preserve a node's existing configuration or refuse to run.

`parts/` has the parts, `rules.toml` the invariants, and `additions.toml` the additions to an imported description. A
node is specified by a few words, such as `pve-9 short bridge.vmbr0 mtu.jumbo`, which a seed selects.
docs/development/README.md explains how to extend the generator.
"""
