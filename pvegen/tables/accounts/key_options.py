"""Validates the options of an SSH key. sshd ignores a key with a bad option (sshauthopt_parse in OpenSSH)."""

import ipaddress
import re
from collections.abc import Callable
from datetime import datetime

from pvegen.tables.accounts.model import KEY_OPTION, split_key_options

_FEATURES = ("agent-forwarding", "port-forwarding", "pty", "user-rc", "x11-forwarding")
_FLAGS = {"restrict", "no-touch-required", "verify-required", *_FEATURES, *(f"no-{name}" for name in _FEATURES)}
_REPEATABLE = {*_FLAGS, "permitopen", "permitlisten"}
_HOST = r"(?:[A-Za-z0-9_.*-]+|\[[0-9A-Fa-f:.]+\])"


def _is_source(text: str) -> bool:
    """Return whether an item of from= is a pattern, or a network without host bits (addr_pton_cidr in OpenSSH)."""
    if not re.fullmatch(r"[0-9A-Fa-f:.]+/[0-9]+", text):
        return bool(re.fullmatch(r"[A-Za-z0-9_.:*?-]+", text))
    try:
        ipaddress.ip_network(text)
    except ValueError:
        return False
    return True


def _is_time(text: str) -> bool:
    """Return whether the text is a date, with an optional time (parse_absolute_time in OpenSSH)."""
    if not re.fullmatch(r"2[0-9]{7}(?:[0-9]{4}(?:[0-9]{2})?)?", text):
        return False
    try:
        datetime.strptime(text.ljust(14, "0"), "%Y%m%d%H%M%S")
    except ValueError:
        return False
    return True


def _is_endpoint(text: str, host: str) -> bool:
    """Return whether the text is a host that matches the regular expression, and a port (handle_permit in OpenSSH)."""
    match = re.fullmatch(rf"{host}(?P<port>\*|[1-9][0-9]{{0,4}})", text)
    return match is not None and (match["port"] == "*" or int(match["port"]) < 65536)


_VALUE_TESTS: dict[str, Callable[[str], bool]] = {
    "command": bool,
    "expiry-time": _is_time,
    "from": lambda text: all(_is_source(item.removeprefix("!")) for item in text.split(",")),
    "permitlisten": lambda text: _is_endpoint(text, f"(?:{_HOST}:)?"),
    "permitopen": lambda text: _is_endpoint(text, f"{_HOST}:"),
}


def parse_key_options(options: str) -> list[tuple[str, str | None]]:
    """Return the name of each option in lower case, and its value, or None if it has none."""
    parts = (option.partition("=") for option in re.findall(KEY_OPTION, options))
    return [(name.lower(), quoted[1:-1] if quoted else None) for name, _, quoted in parts]


def has_forced_command(key: str) -> bool:
    """Return whether a line of authorized_keys limits its key to a fixed command."""
    options, _ = split_key_options(key)
    return "command" in dict(parse_key_options(options))


def _is_valid_option(name: str, value: str | None) -> bool:
    if value is None:
        return name in _FLAGS
    return name in _VALUE_TESTS and _VALUE_TESTS[name](value)


def find_invalid_option(options: str) -> str | None:
    """Return the name of the first option that is unknown, repeated or has a wrong value."""
    seen: set[str] = set()
    for name, value in parse_key_options(options):
        is_repeated = name in seen and name not in _REPEATABLE
        if is_repeated or not _is_valid_option(name, value):
            return name
        seen.add(name)
    return None
