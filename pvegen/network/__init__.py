"""Renders a node's network as configuration files for etcnet or ifupdown, and as the expected running state."""

from pvegen.network.common import list_nic_macs, replace_macs_with_nic_names
from pvegen.network.etcnet import group_etcnet_lines, render_etcnet_lines, render_masquerade_hook
from pvegen.network.ifupdown import render_interfaces_file, render_legacy_interfaces_file
from pvegen.network.running_state import list_expected_ip_commands, list_routing_commands

__all__ = [
    "group_etcnet_lines",
    "list_expected_ip_commands",
    "list_nic_macs",
    "list_routing_commands",
    "render_etcnet_lines",
    "render_interfaces_file",
    "render_legacy_interfaces_file",
    "render_masquerade_hook",
    "replace_macs_with_nic_names",
]
