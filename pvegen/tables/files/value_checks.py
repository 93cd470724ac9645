"""Checks the templates that have secret values, which a node fills in."""

import re

from pvegen.describe.checks.context import CheckContext
from pvegen.pve import host_paths
from pvegen.tables.files.content_checks import locate_text
from pvegen.tables.files.readers import find_readers
from pvegen.tables.files.template import list_value_names

_BOOT_PATH = re.compile(r"/etc/(?:default/grub|grub\.d/|kernel/|initramfs-tools/|initrd\.mk|modules)")
_UNIT_PATH = re.compile(r"(?:/etc|/usr/local/lib)/systemd/(?:system|user)(?:\.control)?/")


def check_secret_values(context: CheckContext) -> None:
    """Check that each of these files can keep a secret, and that no guard needs its content before `apply`."""
    for number, file in enumerate(context.description.file):
        here = ("file", number)
        if list_value_names(file) and context.is_valid((*here, "path")) and (reader := _find_unsafe_reader(file.path)):
            context.report(
                "file_cannot_have_secret", locate_text(here, file), underline="key", value=file.path, program=reader
            )


def _find_unsafe_reader(path: str) -> str:
    """Return the program that reads a file which must have no secret, or else ""."""
    if host_paths.get_boot_follow_up(path) or _BOOT_PATH.match(path):
        return "the boot process"
    if _UNIT_PATH.match(path):
        return "systemd"
    if any(reader.program == "cron" for reader in find_readers(path)):
        return "cron"
    return host_paths.get_validating_program(path)
