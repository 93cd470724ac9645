"""The signed APT repositories and the DHCP server of Debian nodes. They run in the namespace of the lab's switch."""

import hashlib
import subprocess
from collections.abc import Mapping
from ipaddress import IPv4Interface
from pathlib import Path

from helpers.apt_repository_support import sign_release
from sandbox import Switch
from sandbox.holder import Holder

SUITE = "trixie"
# These are outside the nodes' network, so a node reaches them only through its gateway.
WORKSTATION, NAME_SERVER, MIRROR = "198.51.100.7", "198.51.100.53", "198.51.100.80"
# Both programs go to the background, and end with the PID namespace.
_SERVE = 'busybox httpd -p "$2:80" -h "$1" && busybox udhcpd "$1/udhcpd.conf" && echo ready && exec cat >/dev/null'


def write_repository(folder: Path, packages: Path, component: str) -> bytes:
    """Creates FOLDER as a repository of the .deb files in PACKAGES, and returns the new key that has signed it."""
    index = b"".join(_build_index_entry(package) for package in sorted(packages.glob("*.deb")))
    suite, name = folder / "dists" / SUITE, f"{component}/binary-amd64/Packages"
    (suite / name).parent.mkdir(parents=True)
    (suite / name).write_bytes(index)
    (folder / "pool").symlink_to(packages)
    signed, key = sign_release(
        f"Suite: {SUITE}\nCodename: {SUITE}\nComponents: {component}\nArchitectures: amd64\n"
        f"SHA256:\n {hashlib.sha256(index).hexdigest()} {len(index)} {name}\n"
    )
    (suite / "InRelease").write_bytes(signed)
    return key


def _build_index_entry(package: Path) -> bytes:
    control = subprocess.run(["dpkg-deb", "--field", str(package)], check=True, capture_output=True).stdout
    checksum = hashlib.sha256(package.read_bytes()).hexdigest()
    return control + f"Filename: pool/{package.name}\nSize: {package.stat().st_size}\nSHA256: {checksum}\n\n".encode()


def start_services(switch: Switch, folder: Path, leases: Mapping[str, IPv4Interface]) -> Holder:
    """Serves FOLDER at http://MIRROR, and the LEASES, which are {MAC address: address}, by DHCP."""
    gateway = IPv4Interface(switch.gateways[0])
    lines = [
        "interface sw0",
        f"start {gateway.network[-3]}",
        f"end {gateway.network[-2]}",
        f"lease_file {folder}/leases",
        f"pidfile {folder}/udhcpd.pid",
        f"option subnet {gateway.netmask}",
        f"option router {gateway.ip}",
        f"option dns {NAME_SERVER}",
        *(f"static_lease {mac} {address.ip}" for mac, address in leases.items()),
    ]
    (folder / "udhcpd.conf").write_text("".join(f"{line}\n" for line in lines))
    switch.ip(f"address add {WORKSTATION} dev lo", f"address add {MIRROR} dev lo")
    switch.serve_dns(NAME_SERVER)
    isolated = ["unshare", "--pid", "--fork", "--kill-child"]
    return Holder([*switch.enter(), *isolated, "dash", "-c", _SERVE, "serve", str(folder), MIRROR])
