"""The [kernel] and [sysctl] tables."""

import re
from collections.abc import Mapping
from typing import Any

from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import BOOLEAN, InvalidValue, Kind, ListOf, MapOf, make_regex_value_type
from pvegen.script.risks import Risk

GRUB_DROP_IN = "/etc/default/grub.d/zz-pvegen.cfg"
ALT_GRUB_DEFAULTS = "/etc/sysconfig/grub2"
MODULES_FILE = "/etc/modules-load.d/pvegen.conf"
MODPROBE_FILE = "/etc/modprobe.d/zz-pvegen.conf"
SYSCTL_FILE = "/etc/sysctl.d/zz-pvegen.conf"

# NAME or NAME=VALUE, such as "iommu=pt".
# These characters mean nothing to the shell within quotes, to GRUB's script language, or to modprobe.
_SETTING = "[A-Za-z0-9][A-Za-z0-9_.-]*(?:=[A-Za-z0-9_.,:=/@+!-]*)?"
_SYSCTL_TEXT = "[!-~]+(?:[ \t]+[!-~]+)*"

PARAMETER = make_regex_value_type("kernel parameter", _SETTING, error_name="invalid_kernel_parameter", max_length=255)
# The kernel and kmod treat "-" and "_" in a module's name alike.
MODULE = make_regex_value_type(
    "module name",
    "[A-Za-z0-9][A-Za-z0-9_-]*",
    error_name="invalid_module_name",
    max_length=55,
    make=lambda found: found[0].replace("-", "_"),
)
MODULE_OPTIONS = make_regex_value_type(
    "module options", f"{_SETTING}(?: {_SETTING})*", error_name="invalid_module_options", max_length=1000
)
# A backport has a further part, as in 6.14.8-2-bpo12-pve.
PIN = make_regex_value_type(
    "kernel series or release",
    r"[0-9]+\.[0-9]+(?:\.[0-9]+-[0-9]+(?:-[a-z0-9]+)?-pve)?",
    error_name="invalid_kernel_pin",
    max_length=64,
)
# Below the first level, "/" stands for a dot in an interface name (sysctl.d(5)).
SYSCTL_KEY = make_regex_value_type(
    "sysctl key",
    r"[a-z][a-z0-9_]*(?:\.[A-Za-z0-9_-]+(?:/[A-Za-z0-9_-]+)*)+",
    error_name="invalid_sysctl_key",
    max_length=200,
)


def _parse_sysctl_value(value: int | str) -> int | str:
    """Returns an integer, or text with single spaces between its words."""
    if isinstance(value, int):
        return value
    if not re.fullmatch(_SYSCTL_TEXT, value) or value.endswith("\\") or len(value) > 1000:
        raise InvalidValue("invalid_sysctl_value", value=value)
    return " ".join(value.split())


SYSCTL_VALUE = Kind(
    "integer or string",
    "integer or string",
    _parse_sysctl_value,
    {"anyOf": [{"type": "integer"}, {"type": "string", "pattern": f"^{_SYSCTL_TEXT}$", "maxLength": 1000}]},
)


class Kernel(Table):
    """Kernel parameters and modules. A script never reboots the node, and never unloads a module."""

    parameters: tuple[str, ...] = declare_toml_key(
        ListOf(PARAMETER),
        "Parameters for the kernel command line. Each replaces the existing ones of its name, except those that "
        "add up, such as `console`. They take effect after a reboot.",
        applied_to=f"`{GRUB_DROP_IN}` (ALT: `{ALT_GRUB_DEFAULTS}`), and `/etc/kernel/cmdline` with `proxmox-boot-tool`",
        example='["intel_iommu=on", "iommu=pt"]',
        default=(),
        derived="none",
    )
    modules: tuple[str, ...] = declare_toml_key(
        ListOf(MODULE),
        "Modules to load now and at each boot.",
        applied_to=f"`{MODULES_FILE}`, `modprobe`",
        example='["vfio_pci"]',
        default=(),
        derived="none",
        risk=Risk.RUNNING_KERNEL,
    )
    blacklist: tuple[str, ...] = declare_toml_key(
        ListOf(MODULE),
        "Modules that are not loaded automatically. The script refuses the driver of a NIC that is in use, or of "
        "the system disk.",
        applied_to=f"`{MODPROBE_FILE}`, and the initramfs",
        example='["nouveau"]',
        default=(),
        derived="none",
    )
    options: Mapping[str, str] | None = declare_toml_key(
        MapOf(MODULE, MODULE_OPTIONS),
        "The options of each module, separated by spaces. A module that is already loaded gets them after a reboot.",
        applied_to=f"`{MODPROBE_FILE}`, and the initramfs",
        example='{ vfio_pci = "ids=10de:1b81,10de:10f0" }',
        default=None,
        derived="none",
    )
    pin: str | None = declare_toml_key(
        PIN,
        "The kernel to boot: an installed release, such as `6.14.11-4-pve`, or a series, which `pvegen update` "
        "installs and follows. Needs Proxmox VE 7.2; not on ALT.",
        applied_to="`proxmox-boot-tool kernel pin`",
        example='"6.14"',
        default=None,
        derived="no pin, or the one that the node had before",
    )
    remove_old: bool | None = declare_toml_key(
        BOOLEAN,
        "Whether `pvegen update` removes old kernels after a good boot. Needs Proxmox VE 7.2; not on ALT.",
        applied_to="`update.sh`",
        example="true",
        default=None,
        derived="`false`",
    )


def declare_sysctl_key(doc: str) -> Any:
    """Declares the table of sysctl settings, for the cluster or for one node."""
    return declare_toml_key(
        MapOf(SYSCTL_KEY, SYSCTL_VALUE),
        doc,
        applied_to=f"`{SYSCTL_FILE}`, and the running kernel",
        example='{ "vm.swappiness" = 10 }',
        default=None,
        derived="none",
    )
