"""Combines the cluster's [kernel] and [sysctl] with those of a node, which win in a conflict."""

from collections.abc import Sequence
from typing import NamedTuple

from pvegen.describe.derivation.views import NodeView
from pvegen.describe.model.description import Description
from pvegen.describe.model.node import Node
from pvegen.document.source import Path
from pvegen.tables.kernel.model import Kernel

# A further parameter of these names adds to the earlier ones (kernel-parameters.txt).
_CUMULATIVE = frozenset(
    {"acpi_osi", "console", "initcall_blacklist", "memmap", "modprobe.blacklist", "pci", "video"},
)
# The kernel or systemd also evaluates each occurrence of these, so they may be repeated with other values.
_REPEATABLE = frozenset({
    "acpi", "amd_iommu", "cgroup_disable", "cgroup_enable", "crashkernel", "dyndbg", "earlyprintk", "efi", "fbcon",
    "hugepages", "hugepagesz", "intel_iommu", "iommu", "isolcpus", "reboot", "reserve", "systemd.setenv",
    "systemd.wants", "tsc",
})  # fmt: skip
# Both keys name one setting (devinet_sysctl_forward in devinet.c).
FORWARDING_SYSCTLS = ("net.ipv4.ip_forward", "net.ipv4.conf.all.forwarding")


class KernelSettings(NamedTuple):
    """The kernel settings of one node. Each name maps to its key path in the description."""

    parameters: dict[str, Path]
    modules: dict[str, Path]
    blacklist: dict[str, Path]
    options: dict[str, dict[str, Path]]


class SysctlSetting(NamedTuple):
    """The value of a sysctl key as the kernel shows it, and its key path in the description."""

    value: str
    path: Path


def get_parameter_name(parameter: str) -> str:
    """Returns the name of a parameter or module option. The kernel treats "-" like "_" (parameq in params.c)."""
    return parameter.partition("=")[0].replace("-", "_")


def get_parameter_selector(parameter: str) -> str:
    """Returns a text that is equal for parameters that replace each other.

    That is usually the name: "iommu" for "iommu=pt". For parameters that add up, such as "console=tty0", it is the
    whole parameter.
    """
    name = get_parameter_name(parameter)
    return parameter if name in _CUMULATIVE else name


def are_parameters_contradictory(first: str, second: str) -> bool:
    """Returns whether the second parameter on a command line overrides the first."""
    name = get_parameter_name(first)
    values = {parameter.partition("=")[2] for parameter in (first, second)}
    if name != get_parameter_name(second) or name in _CUMULATIVE or len(values) == 1:
        return False
    return name not in _REPEATABLE or values == {"on", "off"}


def derive_kernel_settings(description: Description, node: NodeView) -> KernelSettings:
    """Returns the parameters, modules and module options of a node."""
    settings = KernelSettings({}, {}, {}, {})
    tables: list[tuple[Path, Kernel]] = [
        (("kernel",), description.kernel),
        ((*node.path, "kernel"), node.node.kernel),
    ]
    for path, table in tables:
        _replace_parameters(settings.parameters, _locate_items(table.parameters, (*path, "parameters")))

        for name in table.modules:
            settings.blacklist.pop(name, None)
        for name in table.blacklist:
            settings.modules.pop(name, None)
        settings.modules.update(_locate_items(table.modules, (*path, "modules")))
        settings.blacklist.update(_locate_items(table.blacklist, (*path, "blacklist")))

        for module, text in (table.options or {}).items():
            options = dict.fromkeys(text.split(), (*path, "options", module))
            _replace_parameters(settings.options.setdefault(module, {}), options)
    return settings


def derive_kernel_pin(description: Description, node: Node) -> str | None:
    """Returns the release or series that a node is pinned to."""
    return node.kernel.pin or description.kernel.pin


def removes_old_kernels(description: Description, node: Node) -> bool:
    """Returns whether updates remove a node's old kernels."""
    if node.kernel.remove_old is None:
        return bool(description.kernel.remove_old)
    return node.kernel.remove_old


def derive_sysctl_settings(description: Description, node: NodeView) -> dict[str, SysctlSetting]:
    """Returns the sysctl settings of a node, sorted by key, except that each follows the keys that reset it."""
    settings: dict[str, SysctlSetting] = {}
    for path, table in ((("sysctl",), description.sysctl), ((*node.path, "sysctl"), node.node.sysctl)):
        settings |= {key: SysctlSetting(str(value), (*path, key)) for key, value in (table or {}).items()}

    keys = sorted(settings)
    ordered: dict[str, SysctlSetting] = {}

    def add(key: str) -> None:
        for earlier in keys:
            if earlier not in ordered and resets_sysctl(earlier, key):
                add(earlier)
        ordered[key] = settings[key]

    for key in keys:
        add(key)
    return ordered


def resets_sysctl(key: str, other: str) -> bool:
    """Returns whether the kernel may overwrite the other setting when this one changes.

    See inet_forward_change and devinet_copy_dflt_conf in devinet.c, and addrconf_forward_change and its like in
    addrconf.c.
    """
    if key in FORWARDING_SYSCTLS:
        is_forwarding = other.startswith("net.ipv4.conf.") and other.endswith(".forwarding")
        return other == "net.ipv4.conf.all.accept_redirects" or (is_forwarding and other not in FORWARDING_SYSCTLS)

    source, receiver = get_sysctl_interface(key), get_sysctl_interface(other)
    if source not in ("all", "default") or receiver in (None, "all", source):
        return False
    _net, protocol, section, _interface, name = key.split(".")
    return other.startswith(f"net.{protocol}.{section}.") and other.endswith(f".{name}")


def get_sysctl_interface(key: str) -> str | None:
    """Returns the interface that a sysctl key belongs to, which may be "all" or "default".

    The key has "/" for each dot in the interface's name.
    """
    match key.split("."):
        case ["net", _protocol, "conf" | "neigh", interface, _name]:
            return interface.replace("/", ".")
    return None


def _locate_items(items: Sequence[str], path: Path) -> dict[str, Path]:
    return {item: (*path, number) for number, item in enumerate(items)}


def _replace_parameters(parameters: dict[str, Path], later: dict[str, Path]) -> None:
    """Appends the later parameters, and removes those that they replace."""
    replaced = set(map(get_parameter_selector, later))
    for parameter in list(parameters):
        if get_parameter_selector(parameter) in replaced:
            del parameters[parameter]
    parameters.update(later)
