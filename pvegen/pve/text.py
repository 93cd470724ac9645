"""Encodes values the way Proxmox VE stores them. The result is ASCII, which is safe in every shell and locale."""

from typing import Any


def encode_pve_text(text: str) -> str:
    """Percent-encode `%`, `:`, control characters and non-ASCII bytes, like PVE::Tools::encode_text."""
    return "".join(
        chr(byte) if 32 <= byte < 127 and chr(byte) not in "%:" else f"%{byte:02X}" for byte in text.encode()
    )


def escape_non_ascii(text: str) -> str:
    """Percent-encode only the non-ASCII UTF-8 bytes of a value that Proxmox VE stores verbatim."""
    return "".join(chr(byte) if byte < 128 else f"%{byte:02X}" for byte in text.encode())


def format_option_value(table: Any, key: str) -> str:
    """Format a key's value for Proxmox VE's commands and files. Lists are sorted and joined with commas."""
    value = getattr(table, key)
    if isinstance(value, bool):
        return str(int(value))
    if isinstance(value, tuple):
        return ",".join(sorted(map(str, value)))
    # Proxmox VE stores free text, such as comments, percent-encoded.
    return encode_pve_text(value) if getattr(table.KEYS[key].kind, "free", False) else escape_non_ascii(str(value))
