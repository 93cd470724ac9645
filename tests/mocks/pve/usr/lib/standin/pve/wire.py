"""Messages between nodes: JSON signed with the cluster's authkey, so that nodes with another key are ignored."""

import contextlib
import hashlib
import hmac
import json
import socket
from pathlib import Path
from typing import Any

AUTHKEY = Path("/etc/corosync/authkey")
_LOADED_KEY = Path("/run/standin/corosync.key")  # pmxcfs sends its messages through corosync, so with the same key


def load_key() -> None:
    """Reads the authkey, as corosync does only when it starts (exec/totemconfig.c: totem_config_keyread)."""
    _LOADED_KEY.touch(0o600)
    _LOADED_KEY.write_bytes(_read_first(AUTHKEY))


def _key() -> bytes:
    return _read_first(_LOADED_KEY, AUTHKEY)


def _read_first(*paths: Path) -> bytes:
    for path in paths:
        with contextlib.suppress(OSError):
            return path.read_bytes()
    return b""


def seal(message: dict[str, Any]) -> bytes:
    text = json.dumps(message).encode()
    return hmac.new(_key(), text, hashlib.sha256).digest() + text


def unseal(data: bytes) -> dict[str, Any] | None:
    """Returns the message, or None if it is invalid or was signed with another key."""
    seal_found, text = data[:32], data[32:]
    if not hmac.compare_digest(seal_found, hmac.new(_key(), text, hashlib.sha256).digest()):
        return None
    message: dict[str, Any] = json.loads(text)
    return message


def resolve(name: str) -> str | None:
    """Returns the first address of NAME, or None if it does not resolve."""
    try:
        return str(socket.getaddrinfo(name, None, type=socket.SOCK_DGRAM)[0][4][0])
    except OSError:
        return None


def is_local(address: str) -> bool:
    """Returns whether ADDRESS is on one of this node's interfaces.

    A tentative IPv6 address cannot be bound, but counts (PVE/Network.pm: get_local_ip_from_cidr).
    """
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    with socket.socket(family, socket.SOCK_DGRAM) as probe:
        try:
            probe.bind((address, 0))
        except OSError:
            return family == socket.AF_INET6 and _is_listed_ipv6_address(address)
    return True


def _is_listed_ipv6_address(address: str) -> bool:
    with contextlib.suppress(OSError):
        return socket.inet_pton(socket.AF_INET6, address).hex() in Path("/proc/net/if_inet6").read_text().split()
    return False
