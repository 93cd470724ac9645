"""Checks that kernel and sysctl settings leave each node bootable, and agree with its network and firewall."""

import re
from itertools import combinations

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import NodeView, list_forwarding_sysctls
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference
from pvegen.tables.kernel.derivation import (
    KernelSettings,
    are_parameters_contradictory,
    derive_kernel_settings,
    derive_sysctl_settings,
    get_parameter_name,
    get_sysctl_interface,
)

_PIN_SINCE = "7.2"
# The kernel, initramfs-tools' init, make-initrd and systemd find the system and decide what to start by these.
_BOOT_PARAMETERS = re.compile(
    r"root|rootflags|rootfstype|ro|rw|boot|BOOT_IMAGE|init|rdinit|initrd|noinitrd|resume|resume_offset|nfsroot|ip"
    r"|cryptopts|cryptdevice|luks(\..*)?|fstab|rd\..*|break|single|emergency|rescue|[0-6sS]|nomodules?"
    r"|systemd\.(unit|mask|run|volatile|hostname|machine_id)"
)
_NIC_NAMING_PARAMETERS = ("net.ifnames", "net.naming_scheme", "biosdevname")
_BLACKLIST_PARAMETERS = ("module_blacklist", "modprobe.blacklist")
# pmxcfs is a FUSE file system. Guests are connected through bridges, tap devices and veth pairs.
_ESSENTIAL_MODULES = ("fuse", "bridge", "tun", "veth")
_INTERFACE_MODULES = {"bond": "bonding", "vlan": "8021q"}
# These modules are loaded on demand, after systemd-sysctl has run (sysctl.d(5)).
_SYSCTL_MODULES = {
    "net.netfilter.nf_conntrack_": "nf_conntrack",
    "net.nf_conntrack_max": "nf_conntrack",
    "net.bridge.": "br_netfilter",
    "net.ipv4.vs.": "ip_vs",
    "net.sctp.": "sctp",
    "sunrpc.": "sunrpc",
}
# The values that pve-firewall sets every ten seconds (apply_ruleset in PVE::Firewall). None means that the value
# depends on host.fw.
FIREWALL_SYSCTLS = {
    "net.bridge.bridge-nf-call-iptables": "1",
    "net.bridge.bridge-nf-call-ip6tables": "1",
    "net.ipv4.tcp_syncookies": "1",
    "net.nf_conntrack_max": None,
    "net.netfilter.nf_conntrack_max": None,
    "net.netfilter.nf_conntrack_tcp_timeout_established": None,
    "net.netfilter.nf_conntrack_tcp_timeout_syn_recv": None,
}


def check_kernel_settings(context: CheckContext) -> None:
    """Checks [kernel] and [sysctl] as they apply to each node."""
    _check_target_support(context, ("kernel",))
    for node in context.view.nodes:
        _check_target_support(context, (*node.path, "kernel"))
        kernel = derive_kernel_settings(context.description, node)
        _check_parameters(context, node, kernel)
        _check_contradictory_parameters(context, kernel)
        _check_modules(context, node, kernel)
        for key, setting in derive_sysctl_settings(context.description, node).items():
            # Without quotes, TOML reads the key as nested tables.
            nested = (*setting.path[:-1], *key.split("."))
            path = nested if context.is_written(nested) else setting.path
            _check_sysctl(context, node, kernel, key, setting.value, path)


def _check_target_support(context: CheckContext, table: Path) -> None:
    """Reports the keys that rest on Proxmox's kernel packages and boot tool, if the target lacks them."""
    if context.target is None:
        return
    if context.target.release["package_manager"] == "dpkg" and not context.target_lacks_feature(_PIN_SINCE):
        return
    for key in ("pin", "remove_old"):
        if context.is_written((*table, key)):
            context.report(
                "target_lacks_kernel_management", (*table, key), underline="key", key=key, target=context.target.name
            )


def _check_parameters(context: CheckContext, node: NodeView, kernel: KernelSettings) -> None:
    for parameter, path in kernel.parameters.items():
        name, value = get_parameter_name(parameter), parameter.partition("=")[2]
        if not context.is_valid(path):
            continue
        if _BOOT_PARAMETERS.fullmatch(name):
            context.report("kernel_parameter_controls_boot", path, value=parameter)
        elif name in _NIC_NAMING_PARAMETERS:
            context.report("kernel_parameter_renames_nics", path, value=parameter)
        elif name in ("ipv6.disable", "ipv6.disable_ipv6") and value != "0" and _list_ipv6_interfaces(node):
            context.report("kernel_setting_breaks_network", path, value=parameter, node=node.name)
        elif name in _BLACKLIST_PARAMETERS:
            for module in value.replace("-", "_").split(","):
                _check_blacklisted_module(context, node, kernel, module, path)


def _check_contradictory_parameters(context: CheckContext, kernel: KernelSettings) -> None:
    for (earlier, earlier_path), (later, path) in combinations(kernel.parameters.items(), 2):
        if are_parameters_contradictory(earlier, later) and context.is_valid(earlier_path, path):
            first = LineReference(earlier_path)
            context.report("contradictory_kernel_parameters", path, value=later, other=earlier, first=first)


def _check_modules(context: CheckContext, node: NodeView, kernel: KernelSettings) -> None:
    for module, path in kernel.blacklist.items():
        if context.is_valid(path):
            _check_blacklisted_module(context, node, kernel, module, path)
    for option, path in kernel.options.get("zfs", {}).items():
        if get_parameter_name(option) == "zfs_arc_max" and node.node.zfs_arc_max is not None:
            context.report("arc_limit_set_twice", path, node=node.name)


def _check_blacklisted_module(
    context: CheckContext, node: NodeView, kernel: KernelSettings, module: str, path: Path
) -> None:
    needed = {*_ESSENTIAL_MODULES, *(_INTERFACE_MODULES.get(interface.kind) for interface in node.interfaces)}
    if module in kernel.modules:
        context.report("module_loaded_and_blacklisted", path, value=module)
    elif module in needed or (module == "zfs" and node.node.zfs):
        context.report("required_module_blacklisted", path, value=module, node=node.name)


def _check_sysctl(
    context: CheckContext, node: NodeView, kernel: KernelSettings, key: str, value: str, path: Path
) -> None:
    firewall = context.description.firewall
    has_firewall = firewall.enable is not False and bool(firewall.list_explicit_keys())
    has_valid_modules = context.is_valid(("kernel", "modules"), (*node.path, "kernel", "modules"))
    module = next((name for prefix, name in _SYSCTL_MODULES.items() if key.startswith(prefix)), None)

    if key == "kernel.hostname" or (key == "kernel.modules_disabled" and value != "0"):
        context.report("sysctl_breaks_proxmox", path, underline="key", key=key)
    elif _cuts_network(node, key, value):
        context.report("kernel_setting_breaks_network", path, value=f"{key} = {value}", node=node.name)
    elif has_firewall and key in FIREWALL_SYSCTLS and FIREWALL_SYSCTLS[key] != value:
        context.report("sysctl_overridden_by_firewall", path, underline="key", key=key)
    elif module and module not in kernel.modules and has_valid_modules:
        context.report("sysctl_module_loaded_too_late", path, underline="key", key=key, module=module)


def _cuts_network(node: NodeView, key: str, value: str) -> bool:
    """Returns whether the setting turns off what the node's described network needs."""
    scope = get_sysctl_interface(key)
    name = key.rpartition(".")[2]
    if name == "disable_ipv6":
        with_ipv6 = _list_ipv6_interfaces(node)
        return value != "0" and bool(with_ipv6) and scope in ("all", "default", *with_ipv6)
    if name == "arp_ignore":
        # With the value 8, the kernel answers no ARP request.
        with_address = [interface.name for interface in node.interfaces if interface.address]
        return value == "8" and scope in ("all", "default", *with_address)

    # These are paths below /proc/sys, in which "." and "/" have the opposite roles.
    needed_paths = {*list_forwarding_sysctls(node, interface) for interface in node.interfaces}
    interface_names = [interface.name for interface in node.interfaces]
    if name == "forwarding" and scope in ("default", *interface_names):
        return value == "0" and key.startswith("net.ipv4.") and "net/ipv4/ip_forward" in needed_paths

    if key == "net.ipv4.conf.all.forwarding":
        # Both of these keys name one setting (devinet_sysctl_forward in devinet.c).
        key = "net.ipv4.ip_forward"
    return value != "1" and key.translate(str.maketrans("./", "/.")) in needed_paths


def _list_ipv6_interfaces(node: NodeView) -> list[str]:
    return [
        interface.name
        for interface in node.interfaces
        if any(address.version == 6 for address in interface.all_addresses)
    ]
