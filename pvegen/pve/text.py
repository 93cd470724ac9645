"""Text for people as Proxmox VE keeps it: plain ASCII, which every shell reads in every locale."""

from __future__ import annotations

from typing import Any


def encode_pve_text(text: str) -> str:
    """PVE::Tools::encode_text: `%`, `:`, control characters and all that is not ASCII, byte by byte as %XX."""
    return "".join(
        chr(byte) if 32 <= byte < 127 and chr(byte) not in "%:" else f"%{byte:02X}" for byte in text.encode()
    )


def escape_non_ascii(text: str) -> str:
    """Text that PVE keeps as it is, for scripts: letters that are not ASCII as %XX of UTF-8, all else unchanged."""
    return "".join(chr(byte) if byte < 128 else f"%{byte:02X}" for byte in text.encode())


def format_option_value(table: Any, key: str) -> str:
    """A key's value as the commands and the files of PVE have it: a list in the order of the alphabet."""
    value = getattr(table, key)
    if isinstance(value, bool):
        return str(int(value))
    if isinstance(value, tuple):
        return ",".join(sorted(map(str, value)))
    # Whether it is text for people.
    return encode_pve_text(value) if getattr(table.KEYS[key].kind, "free", False) else escape_non_ascii(str(value))
