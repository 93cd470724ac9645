"""Template values for the steps `kernel` and `sysctl`."""

from __future__ import annotations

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
    if not any(kernel) and not pin:
        return []
    parameters = list(kernel.parameters)
    selectors = list(dict.fromkeys(map(get_parameter_selector, parameters)))
    is_alt = target.release["package_manager"] == "rpm"
    grub = _format_grub_settings(parameters, selectors)
    modprobe = [f"blacklist {module}" for module in sorted(kernel.blacklist)]
    modprobe += [f"options {module} {' '.join(options)}" for module, options in sorted(kernel.options.items())]
    files = [
        {"path": path, "text": text, "follow_up": follow_up}
        for path, text, follow_up, is_used in (
            (GRUB_DROP_IN, _HEADING + grub, "boot-entries", parameters and not is_alt),
            (MODPROBE_FILE, _format_file(modprobe), "initramfs", modprobe),
            (MODULES_FILE, _format_file(kernel.modules), "", kernel.modules),
        )
        if is_used
    ]
    values: dict[str, Any] = {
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
    return [Step("kernel", "kernel", values)]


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
                "is_of_described_interface": get_sysctl_interface(key) in interfaces,
                "is_set_by_firewall": FIREWALL_SYSCTLS.get(key, setting.value) != setting.value,
                "resets": [other for other in settings if resets_sysctl(key, other)],
            }
            for key, setting in settings.items()
        ],
        "has_etcnet": target.network["manager"] == "etcnet",
    }
    return [Step("sysctl", "sysctl", values)]


def _format_file(lines: Iterable[str]) -> str:
    return _HEADING + "".join(f"{line}\n" for line in lines)


def _format_grub_settings(parameters: Sequence[str], selectors: Sequence[str]) -> str:
    """Returns shell code for grub-mkconfig that merges the parameters into those which its other files have set."""
    any_value = '(=([^ "]|"[^"]*")*)?'
    patterns = [one.replace(".", "[.]").replace("+", "[+]") for one in selectors]
    names = "|".join(one.replace("_", "[-_]") for one in patterns if "=" not in one)
    alternatives = [f"({names}){any_value}"] * bool(names) + [one for one in patterns if "=" in one]
    return _GRUB_SETTINGS.format(parameters=" ".join(parameters), pattern=f" ({'|'.join(alternatives)}) ")
