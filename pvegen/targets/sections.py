"""The types of a target file's sections. validation.py enforces them when it reads a site's file.

The comments in each target file, such as pve-9.toml, explain the keys.
"""

from datetime import date
from typing import Literal, TypedDict


class Pve(TypedDict):
    series: list[str]
    newest: str
    corosync: Literal[2, 3]
    released: date


class Release(TypedDict):
    file: str
    pattern: str
    package_manager: Literal["rpm", "dpkg"]
    packages: list[str]
    commands: list[str]
    answers_from: str
    answer_keys: Literal["-", "_"]
    pins_nics_from: str


class Network(TypedDict):
    manager: Literal["etcnet", "ifupdown2"]
    bridge_options: Literal["", "brctl", "options"]
    bridge_command: str
    vlan_aware: bool
    bond: bool
    any_nic: bool
    restart_unit: str
    boot_units: list[str]
    rivals: list[str]
    mirror_interfaces_before: str
    mirror_package: str
    ifup: str
    addons: str


class Packages(TypedDict):
    form: Literal["", "list", "sources", "rpm"]
    suite: str
    security: str
    components: str
    key: str
    ceph: list[str]
    ceph_by_key: bool


class Time(TypedDict):
    timezone_file: bool
    services: list[str]
    config: dict[str, str]
    mask: list[str]


class Ssh(TypedDict):
    config: str
    unit: str
    environment: bool
    root_by_key: str
    signatures: bool


class Rrdcached(TypedDict):
    sysconfig: str
    templates: list[str]
    directories: list[str]


class Corosync(TypedDict):
    stub: bool
    links: int
    few_links: int
    many_links_from: str
    token_coefficient_from: str


class Pvecm(TypedDict):
    link: str
    network: str
    link_always: bool
    priority: bool
    use_ssh: str
    rsync_from: str
    api: bool


class Services(TypedDict):
    before: list[str]
    cluster: list[str]
    boot: list[str]
    after: list[str]
    onboot: list[str]
    renewal_timer: str
