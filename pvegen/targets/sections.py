"""The types of the sections in a target file, which describes one combination of OS and Proxmox VE version.

pve-9.toml is an example, and its comments give the details. validation.py enforces these types for a user's own files.
A key that ends in "_from" has the first version that supports a feature.
"""

from datetime import date
from typing import Literal, TypedDict


class Pve(TypedDict):
    series: list[str]  # the major versions, such as ["9"]
    newest: str
    corosync: Literal[2, 3]
    released: date
    tested: str  # the newest real release on which the scripts have run, such as "9.2"
    support_ends: str  # the month in which the vendor's support ends, such as "2026-08"


class Release(TypedDict):
    file: str
    pattern: str  # a shell pattern for the content of `file`, such as "ALT *"
    package_manager: Literal["rpm", "dpkg"]
    packages: list[str]
    commands: list[str]
    answers_from: str  # the installer accepts answer files
    answer_keys: Literal["-", "_"]  # the separator in the keys of an answer file
    pins_nics_from: str


class Network(TypedDict):
    manager: Literal["etcnet", "ifupdown2"]
    bridge_options: Literal["", "brctl", "options"]
    bridge_command: str
    vlan_aware: bool
    bond: bool
    any_nic: bool  # whether the web interface recognizes NICs of any name
    restart_unit: str
    boot_units: list[str]
    rivals: list[str]  # the units of other network managers
    mirror_interfaces_before: str  # older versions of `mirror_package` read only /etc/network/interfaces
    mirror_package: str
    ifup: str
    addons: str


class Packages(TypedDict):
    form: Literal["", "list", "sources", "rpm"]  # the syntax of APT repository files
    suite: str
    security: str
    components: str
    key: str
    ceph: list[str]
    ceph_default: str  # the release for nodes that name none; "" stands for the oldest
    ceph_by_key: bool  # whether Ceph has an enterprise and a no-subscription repository


class Time(TypedDict):
    timezone_file: bool
    services: list[str]
    config: dict[str, str]
    mask: list[str]


class Ssh(TypedDict):
    config: str
    unit: str
    environment: bool
    root_by_key: str  # this sshd's spelling of "prohibit-password"
    signatures: bool


class Rrdcached(TypedDict):
    sysconfig: str
    templates: list[str]
    directories: list[str]


class Corosync(TypedDict):
    stub: bool  # whether the package installs an example corosync.conf
    links: int
    few_links: int  # the limit on links before the version `many_links_from` of pve-cluster
    many_links_from: str
    token_coefficient_from: str


class Pvecm(TypedDict):
    link: str  # the option for a link's address, with {} for its number
    network: str
    link_always: bool  # whether the main address is passed explicitly as link 0
    priority: bool
    use_ssh: str
    rsync_from: str
    api: bool


class Services(TypedDict):
    """The systemd units. Scripts start them in the order `before`, `cluster`, `after`."""

    before: list[str]
    cluster: list[str]
    boot: list[str]
    after: list[str]
    onboot: list[str]  # these refuse a manual start
    renewal_timer: str
