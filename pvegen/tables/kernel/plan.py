"""Template values for the steps `kernel` and `sysctl`.

A selector says which existing kernel parameters a described one replaces: "NAME" all of that name, and "NAME=VALUE"
only that one. A file's `follow_up` is what must be rebuilt after it changes.
"""

from collections.abc import Iterable, Sequence
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.script import Step
from pvegen.tables.kernel.checks import FIREWALL_SYSCTLS
from pvegen.tables.kernel.derivation import (
    FORWARDING_SYSCTLS,
    derive_kernel_pin,
    derive_kernel_settings,
    derive_sysctl_settings,
    get_parameter_selector,
    get_sysctl_interface,
    resets_sysctl,
)
from pvegen.tables.kernel.model import ALT_GRUB_DEFAULTS, GRUB_DROP_IN, MODPROBE_FILE, MODULES_FILE, SYSCTL_FILE
from pvegen.targets import Target

_HEADING = "# Written by pvegen. To change it, edit the cluster's description.\n"
# Shell code for GRUB's defaults, which deletes the replaced parameters and appends the described ones.
# The package scripts of GRUB read these files too, and would copy the result into /etc/default/grub. The lines start
# with "export", so that programs which edit the assignments in that file leave them alone.
_GRUB_SETTINGS = """\
pvegen_parameters='{parameters}'
pvegen_drop_replaced() {{
    printf ' %s \\n' "$1" | sed -E -e :a -e 's#{pattern}# #; ta' -e 's/^ +| +$//g'
}}
if [ -n "${{grub_mkconfig_dir:-}}" ]; then
    export GRUB_CMDLINE_LINUX="$(pvegen_drop_replaced "$GRUB_CMDLINE_LINUX")"
    export GRUB_CMDLINE_LINUX_DEFAULT="$(pvegen_drop_replaced "$GRUB_CMDLINE_LINUX_DEFAULT") $pvegen_parameters"
fi
"""


def plan_kernel_step(view: View, target: Target, node: NodeView) -> list[Step]:
    """Returns the step for the node's kernel pin, parameters and modules, if it has any."""
    kernel = derive_kernel_settings(view.description, node)
    pin = derive_kernel_pin(view.description, node.node)
    if not (kernel.parameters or kernel.modules or kernel.blacklist or kernel.options or pin):
        return []

    parameters = list(kernel.parameters)
    selectors = list(dict.fromkeys(map(get_parameter_selector, parameters)))
    is_alt = target.release["package_manager"] == "rpm"
    grub = _format_grub_settings(parameters, selectors)
    modprobe = [f"blacklist {module}" for module in sorted(kernel.blacklist)]
    modprobe += [f"options {module} {' '.join(options)}" for module, options in sorted(kernel.options.items())]

    files = []
    if parameters and not is_alt:
        files.append({"path": GRUB_DROP_IN, "text": _HEADING + grub, "follow_up": "boot-entries"})
    if modprobe:
        files.append({"path": MODPROBE_FILE, "text": _format_file(modprobe), "follow_up": "initramfs"})
    if kernel.modules:
        files.append({"path": MODULES_FILE, "text": _format_file(kernel.modules), "follow_up": ""})

    settings = [f"parameter {parameter}" for parameter in parameters]
    settings += [f"module {module}" for module in kernel.modules]
    settings += [f"blacklist {module}" for module in sorted(kernel.blacklist)]
    for module, options in sorted(kernel.options.items()):
        settings += [f"options {module} {option}" for option in options]

    values: dict[str, Any] = {
        "settings": settings,
        "parameters": " ".join(parameters),
        "selectors": " ".join(selectors),
        "grub_block": {"path": ALT_GRUB_DEFAULTS, "text": grub} if parameters and is_alt else None,
        "files": files,
        "modules": list(kernel.modules),
        "blacklist": sorted(kernel.blacklist),
        "with_options": sorted(kernel.options),
        "configured": " ".join(sorted({*kernel.blacklist, *kernel.options})),
    }
    if pin:
        values["pin"] = {"name": pin, "is_release": pin.endswith("-pve")}
    return [Step(name="kernel", snippet="kernel", values=values)]


def plan_sysctl_step(view: View, target: Target, node: NodeView) -> list[Step]:
    """Returns the step for the node's sysctl settings, if it has any."""
    settings = derive_sysctl_settings(view.description, node)
    if not settings:
        return []

    interfaces = {interface.name for interface in node.managed_interfaces}
    # Changing from one name of IP forwarding to the other must not turn it off in between.
    synonyms = FORWARDING_SYSCTLS if any(key in settings for key in FORWARDING_SYSCTLS) else ()
    values = {
        "path": SYSCTL_FILE,
        "text": _format_file(f"{key} = {setting.value}" for key, setting in settings.items()),
        "keys": list(dict.fromkeys([*settings, *synonyms])),
        "settings": [
            {
                "key": key,
                "value": setting.value,
                # The key belongs to a network interface that the script configures, and that may not exist yet.
                "is_of_described_interface": get_sysctl_interface(key) in interfaces,
                "is_set_by_firewall": key in FIREWALL_SYSCTLS and FIREWALL_SYSCTLS[key] != setting.value,
                # The kernel may overwrite these other keys when this one changes.
                "resets": [other for other in settings if resets_sysctl(key, other)],
            }
            for key, setting in settings.items()
        ],
        "has_etcnet": target.network["manager"] == "etcnet",
    }
    return [Step(name="sysctl", snippet="sysctl", values=values)]


def _format_file(lines: Iterable[str]) -> str:
    return _HEADING + "".join(f"{line}\n" for line in lines)


def _format_grub_settings(parameters: Sequence[str], selectors: Sequence[str]) -> str:
    """Returns shell code for grub-mkconfig that merges the parameters into those which its other files have set."""
    names, alternatives = [], []
    for selector in selectors:
        escaped = selector.replace(".", "[.]").replace("+", "[+]")
        if "=" in selector:
            alternatives.append(escaped)
        else:
            names.append(escaped.replace("_", "[-_]"))
    if names:
        any_value = '(=([^ "]|"[^"]*")*)?'
        alternatives.insert(0, f"({'|'.join(names)}){any_value}")

    # The sed command deletes each match from the command line.
    replaced_parameter = f" ({'|'.join(alternatives)}) "
    return _GRUB_SETTINGS.format(parameters=" ".join(parameters), pattern=replaced_parameter)
