"""Parses a node's package data, which update.sh prints (print_package_data), as untrusted input.

Each line is a record "KIND VALUE". The kinds status, automatic and pin have one line of an APT file, option has
"NAME VALUE", and key has "PATH BASE64".
"""

import base64
import re
from collections import defaultdict
from typing import NamedTuple

from pvegen.medium import medium_error
from pvegen.openpgp import convert_to_binary

# An architecture becomes a part of paths, so it must be one of Debian's.
_ARCHITECTURES = {"amd64", "arm64", "armel", "armhf", "i386", "loong64", "ppc64el", "riscv64", "s390x"}
# The values that APT reads as false (StringToBool in strutl.cc).
_FALSE = ("0", "no", "false", "without", "off", "disable")
_MAX_ARMORED_BLOCKS = 100


class PackageState(NamedTuple):
    """APT's view of a node.

    `status`, `automatic` and `pins` are the texts of dpkg's status file, and of APT's extended_states and preferences.
    The first architecture is the native one. `keys` are binary keyrings by their path on the node.
    """

    architectures: tuple[str, ...]
    status: str
    automatic: str
    pins: str
    installs_recommends: bool
    default_release: str
    keys: tuple[tuple[str, bytes], ...]

    def get_version(self, package: str) -> str:
        """Returns the version of an installed package, or ""."""
        stanza = re.search(rf"(?m)^Package: {re.escape(package)}\n(?:.+\n)*", self.status)
        if stanza is None or not re.search(r"(?m)^Status: \w+ \w+ installed$", stanza[0]):
            return ""
        return get_field(stanza[0], "Version")

    def get_major_version(self, package: str) -> int:
        """Returns the first number of a package's version, such as 19 for "2:19.2.1", or 0 if it is not installed."""
        number = re.match(r"(?:\d+:)?(\d{1,4})", self.get_version(package))
        return int(number[1]) if number else 0


class NodeData(NamedTuple):
    """A node's state, and the Debian components and Ceph releases in its own APT repositories."""

    name: str
    state: PackageState
    components: frozenset[str]
    ceph_repositories: frozenset[str]


def get_field(stanza: str, name: str) -> str:
    """Returns the value of a one-line field, or ""."""
    field = re.search(rf"(?m)^{name}: (.*)", stanza)
    return field[1] if field else ""


def parse_package_data(source: str, data: bytes, node: str, cluster: str) -> NodeData:
    """Parses the report's member `source`. Raises UserError if it is invalid, or from another cluster."""
    try:
        records = _group_records(data)
        state = _build_state(records)
    except ValueError:
        raise medium_error("damaged", path=source) from None
    if records["cluster"] != [cluster]:
        raise medium_error("other_cluster", path=source, cluster=cluster)
    return NodeData(node, state, frozenset(" ".join(records["components"]).split()), frozenset(records["ceph"]))


def _group_records(data: bytes) -> defaultdict[str, list[str]]:
    if re.search(rb"[^\n -~]", data) or not data.startswith(b"pvegen-packages 1\n") or not data.endswith(b"\nend\n"):
        raise ValueError("not complete package data")
    records = defaultdict(list)
    for line in data.decode().splitlines():
        kind, _, value = line.partition(" ")
        records[kind].append(value)
    return records


def _build_state(records: defaultdict[str, list[str]]) -> PackageState:
    architectures = tuple(dict.fromkeys(records["architecture"]))
    options = dict(record.split(" ", 1) for record in records["option"])
    default_release = options.get("APT::Default-Release", "")
    if not architectures or not _ARCHITECTURES.issuperset(architectures) or len(default_release) > 200:
        raise ValueError("invalid setting")

    keys = []
    for record in records["key"]:
        path, _, encoded = record.rpartition(" ")
        keyring = base64.b64decode(encoded, validate=True)
        if keyring.count(b"-----BEGIN") > _MAX_ARMORED_BLOCKS:
            raise ValueError("too many keys")
        keys.append((path, convert_to_binary(keyring)))

    return PackageState(
        architectures=architectures,
        status=_join_fields(records["status"]),
        automatic=_join_fields(records["automatic"]),
        pins=_join_fields(records["pin"]),
        installs_recommends=options.get("APT::Install-Recommends", "").lower() not in _FALSE,
        default_release=default_release,
        keys=tuple(keys),
    )


def _join_fields(lines: list[str]) -> str:
    if not all(re.match(r"[A-Za-z-]+:|$", line) for line in lines):
        raise ValueError("not a field")
    return "".join(f"{line}\n" for line in lines)
