"""The listening address and the access rules of pveproxy, in /etc/default/pveproxy."""

import subprocess
from pathlib import Path

FILE = Path("/etc/default/pveproxy")
NAMES = ("LISTEN_IP", "ALLOW_FROM", "DENY_FROM", "POLICY")


def read() -> dict[str, str]:
    """Returns the settings that are not empty (PVE/APIServer/Utils.pm: read_proxy_config)."""
    if not FILE.exists():
        return {}
    code = f". {FILE} >/dev/null;" + "".join(f'echo "${name}";' for name in NAMES)
    values = subprocess.run(["bash", "-c", code], capture_output=True, text=True, check=False).stdout.splitlines()
    return {name: value for name, value in zip(NAMES, values, strict=False) if value}


def is_admitted(config: dict[str, str], client: str) -> bool:
    """Returns whether the client's address may connect (PVE/APIServer/AnyEvent.pm: check_host_access)."""
    is_allowed, is_denied = (_is_listed(client, config.get(name, "")) for name in ("ALLOW_FROM", "DENY_FROM"))
    return config.get("POLICY", "allow") == "allow" if is_allowed == is_denied else is_allowed


def _is_listed(client: str, networks: str) -> bool:
    """Returns whether a list of networks contains the address. The real list may also have ranges."""
    if networks in ("", "all"):
        return bool(networks)
    import ipaddress  # slow to import, and rarely needed

    return any(ipaddress.ip_address(client) in ipaddress.ip_network(one) for one in networks.split(","))
