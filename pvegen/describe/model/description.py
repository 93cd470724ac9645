"""The top-level tables of a format 1 description.

The tables in this package are the only definition of the keys. The converter, the JSON Schema, `pvegen explain` and the
reference in docs/ are all generated from them.
"""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model.access import Acl, Group, Pool, Realm, Role, Token, User
from pvegen.describe.model.accounts import LOGIN_KEY, LOGIN_KEY_EXAMPLE, Account
from pvegen.describe.model.acme import Acme
from pvegen.describe.model.ceph import Ceph
from pvegen.describe.model.collections import declare_cluster_object_tables as collection
from pvegen.describe.model.declarations import Table, declare_table, declare_table_array, declare_toml_key
from pvegen.describe.model.exclusive import Exclusive
from pvegen.describe.model.files import File
from pvegen.describe.model.firewall import Firewall
from pvegen.describe.model.install import Install
from pvegen.describe.model.jobs import Backup, Datacenter
from pvegen.describe.model.kernel import Kernel, declare_sysctl_key
from pvegen.describe.model.kinds import ListOf
from pvegen.describe.model.network import Network
from pvegen.describe.model.node import Node
from pvegen.describe.model.packages import Packages
from pvegen.describe.model.qdevice import Qdevice
from pvegen.describe.model.service import Service
from pvegen.describe.model.site_step import SiteStep
from pvegen.describe.model.storage import Storage
from pvegen.describe.model.watch import Watch
from pvegen.describe.model.web import Web

SECONDS = "seconds"


class Cluster(Table):
    """Settings that are the same on every node."""

    name: str = declare_toml_key(
        kinds.CLUSTER_NAME,
        "Name of the cluster. It cannot be changed once the cluster is created.",
        "`pvecm create <name>`, the folder in `dist/`",
        '"mypve"',
    )
    target: str = declare_toml_key(
        kinds.TARGET,
        "The system that the nodes run; `pvegen targets` lists them.",
        "the paths, service names and steps of the scripts",
        '"alt-p8"',
    )
    domain: str = declare_toml_key(
        kinds.DOMAIN,
        "DNS domain of the nodes.",
        "`/etc/hosts`: `<address> <node>.<domain> <node>`",
        '"example.org"',
        default="localdomain",
    )
    timezone: str | None = declare_toml_key(
        kinds.TIMEZONE,
        "The time zone of the nodes, as an IANA name.",
        "`/etc/localtime`; `/etc/timezone` where the target reads it",
        '"Europe/Moscow"',
        default=None,
        unmanaged=True,
    )
    names: str = declare_toml_key(
        kinds.make_enum_value_type("hosts", "dns"),
        'How nodes resolve each other\'s names: "hosts" writes a block with all nodes to `/etc/hosts`, and "dns" '
        "changes nothing and only checks the names. All names must resolve before a node enters the cluster. On an "
        "existing member, another node's unresolvable name is only a note, unless `corosync.conf` uses it.",
        "`/etc/hosts`",
        '"dns"',
        default="hosts",
    )
    join: str = declare_toml_key(
        kinds.make_enum_value_type("ssh", "api"),
        'How nodes join the cluster: "ssh" works on every target; "api" needs no SSH between the nodes, but '
        "requires Proxmox VE 5.2 or later and the member's root password for each join.",
        "`pvecm add <member> --use_ssh 1`, or `pvecm add <member> --fingerprint <fingerprint>`",
        '"api"',
        default="ssh",
    )
    token_coefficient: int | None = declare_toml_key(
        kinds.make_integer_value_type(0, 10000, "milliseconds"),
        "The time that corosync adds to its token timeout for each node beyond the second.",
        "`--token-coefficient` of `pvecm create`, since Proxmox VE 9.1",
        "125",
        default=None,
        derived="the default of pvecm",
    )
    accepted_warnings: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.WARNING_CODE),
        "The warnings that you have read and accept. They are no longer printed, and do not fail `--strict`.",
        "no script; only the output of pvegen",
        '["PVE901"]',
        default=(),
    )


class Time(Table):
    """Time synchronization."""

    servers: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.SERVER),
        "NTP servers.",
        "a block of `server` lines in `/etc/chrony.conf` or `/etc/ntpd.conf`",
        '["10.0.0.1"]',
        default=(),
        unmanaged=True,
    )


class Ssh(Table):
    """How administrators log in over SSH, and root from one node to another."""

    trust: str = declare_toml_key(
        kinds.make_enum_value_type("password", "keys"),
        'How a joining node logs in to its member: "password" prompts for the root password, and "keys" uses the '
        "public keys in the [[node]] tables.",
        "`/root/.ssh/authorized_keys` and `/root/.ssh/known_hosts`, or a prompt of `pvecm add`",
        '"keys"',
        default="password",
    )
    root_login: str = declare_toml_key(
        kinds.make_enum_value_type("keep", "prohibit-password", "yes"),
        'The PermitRootLogin setting of sshd. Forming a cluster sets it to yes; "keep" restores the previous value. '
        "A value that would lock out whoever runs the script is left as a manual task.",
        "`PermitRootLogin` in `sshd_config`",
        '"prohibit-password"',
        default="keep",
    )
    open_minutes: int = declare_toml_key(
        kinds.make_integer_value_type(1, 120, "minutes"),
        "How long `sh <node>.sh admit` allows root to log in with a password, so that other nodes can join through "
        "this one.",
        "a systemd timer on the node",
        "15",
        default=15,
    )
    root_keys: tuple[str, ...] = declare_toml_key(
        ListOf(LOGIN_KEY),
        "The SSH public keys that can log in as root on every node, without options. A key that you delete is revoked. "
        "Keys that were never described stay, unless `[exclusive]` lists `ssh.root_keys`.",
        "`/etc/pve/priv/authorized_keys`, to which each node's `/root/.ssh/authorized_keys` links",
        LOGIN_KEY_EXAMPLE,
        default=(),
    )
    disable_password_login: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether sshd rejects the passwords of all users. Your own `Match` blocks and `admit` can still allow them. "
        "With false, sshd's own configuration applies.",
        "a block in `sshd_config`: `PasswordAuthentication no`, `KbdInteractiveAuthentication no`",
        "true",
        default=None,
        derived="false",
    )


class Limits(Table):
    """Timeouts of the node scripts."""

    unit: int = declare_toml_key(
        kinds.make_integer_value_type(1, 3600, SECONDS),
        "The timeout for starting a service.",
        "`expect_*` of services",
        "60",
        default=60,
    )
    network: int = declare_toml_key(
        kinds.make_integer_value_type(1, 3600, SECONDS),
        "The timeout for addresses, routes and neighbours to appear after a network restart.",
        "the bridge step",
        "60",
        default=60,
    )
    quorum: int = declare_toml_key(
        kinds.make_integer_value_type(1, 3600, SECONDS),
        "The timeout for the cluster to reach quorum and for `/etc/pve` to become writable.",
        "the create and join steps",
        "120",
        default=120,
    )
    join: int = declare_toml_key(
        kinds.make_integer_value_type(30, 7200, SECONDS),
        "The timeout after which `pvecm add` is stopped.",
        "the join step: `timeout`",
        "600",
        default=600,
    )
    api: int = declare_toml_key(
        kinds.make_integer_value_type(1, 3600, SECONDS),
        "The timeout for a response from the web interface.",
        "the manager step",
        "90",
        default=90,
    )
    ssh: int = declare_toml_key(
        kinds.make_integer_value_type(1, 600, SECONDS),
        "The timeout for a response from another node's sshd.",
        "the trust, create and join steps: `ConnectTimeout` of ssh, `-T` of ssh-keyscan",
        "10",
        default=10,
    )
    clock: int = declare_toml_key(
        kinds.make_integer_value_type(1, 3600, SECONDS),
        "The maximum clock difference between two nodes.",
        "the join step, and `verify` in a cluster",
        "30",
        default=30,
    )
    password: int = declare_toml_key(
        kinds.make_integer_value_type(10, 3600, SECONDS),
        'The timeout for entering the member\'s root password, with `join = "api"`.',
        "the join step",
        "300",
        default=300,
    )


class Link(Table):
    """A corosync link, defined by its network: it uses each node's address in that network."""

    network: Any = declare_toml_key(
        kinds.NETWORK,
        "Network of the link. Each node must have exactly one address in it.",
        "`--link<number> <address>` of `pvecm create` and `pvecm add`",
        '"10.10.10.0/24"',
    )
    number: int | None = declare_toml_key(
        kinds.make_integer_value_type(0, 7),
        "The link number. 0 replaces the default link over the nodes' main addresses.",
        "`--link<number>`",
        "1",
        default=None,
        derived="the next free number from 1",
    )
    priority: int | None = declare_toml_key(
        kinds.make_integer_value_type(0, 255),
        "The priority in passive mode. The working link with the highest priority is used.",
        "`priority=<n>` of `pvecm create`",
        "20",
        default=None,
        derived="the default of corosync",
    )


class Description(Table):
    """An entire description as written in the file, without derived values."""

    format: int = declare_toml_key(
        kinds.make_integer_value_type(1, 1, code="PVE111"),
        "Version of the description's format.",
        "the available keys",
        "1",
    )
    cluster: Cluster = declare_table(
        Cluster, "Settings that are the same on every node.", required=True, risk_rule="cluster"
    )
    network: Network = declare_table(Network, "Network settings that all nodes share.")
    time: Time = declare_table(Time, "Time synchronization.")
    ssh: Ssh = declare_table(Ssh, "How administrators log in over SSH, and root from one node to another.")
    limits: Limits = declare_table(Limits, "Timeouts of the node scripts, in seconds.")
    link: tuple[Link, ...] = declare_table_array(
        Link, "Corosync links in addition to the one over the nodes' main addresses."
    )
    node: tuple[Node, ...] = declare_table_array(
        Node, "One table for each node. The first node creates the cluster.", required=True, risk_rule="nodes"
    )
    qdevice: Qdevice = declare_table(Qdevice, "The QDevice, an external vote for quorum.")
    install: Install = declare_table(Install, "Settings for the Proxmox VE installer, used by `pvegen answer`.")
    packages: Packages = declare_table(Packages, "Packages and APT repositories.", risk_rule="packages")
    service: tuple[Service, ...] = declare_table_array(
        Service, "The state of systemd services, timers and other units."
    )
    account: tuple[Account, ...] = declare_table_array(Account, "Linux accounts, with their SSH keys and sudo.")
    kernel: Kernel = declare_table(Kernel, "Kernel parameters and modules.")
    sysctl: Any = declare_sysctl_key("Settings of the running kernel, by the names that `sysctl -a` shows.")
    web: Web = declare_table(Web, "Access rules for the web interface.")
    file: tuple[File, ...] = declare_table_array(File, "Files and directories on the nodes.", risk_rule="files")
    watch: Watch = declare_table(
        Watch, "Drift detection: scheduled checks that report when a node no longer matches the description."
    )
    ceph: Ceph = declare_table(
        Ceph, "Ceph on the cluster's own nodes. Without this table, Ceph is left unchanged.", risk_rule="ceph"
    )
    storage: tuple[Storage, ...] = declare_table_array(
        Storage, "Cluster-wide storages. The available keys depend on the type.", risk_rule="storages"
    )
    realm: tuple[Realm, ...] = declare_table_array(
        Realm, "Authentication realms, in addition to the built-in `pam` and `pve`."
    )
    role: tuple[Role, ...] = declare_table_array(Role, "Custom roles.")
    group: tuple[Group, ...] = declare_table_array(Group, "Groups of users with the same permissions.")
    user: tuple[User, ...] = declare_table_array(User, "Users: people and programs that log in.")
    token: tuple[Token, ...] = declare_table_array(Token, "API tokens.")
    pool: tuple[Pool, ...] = declare_table_array(Pool, "Resource pools: guests and storages that share permissions.")
    acl: tuple[Acl, ...] = declare_table_array(Acl, "Permissions.")
    datacenter: Datacenter = declare_table(Datacenter, "Datacenter options.")
    backup: tuple[Backup, ...] = declare_table_array(Backup, "Backup jobs.")
    firewall: Firewall = declare_table(
        Firewall, "The host firewall of all nodes. Without this table, the firewall is left unchanged."
    )
    mapping: Any = collection("mapping", "Resource mappings: node devices and directories for guests.")
    metrics: Any = collection("metrics", "External metric servers.")
    notifications: Any = collection("notifications", "Notification targets and matchers.")
    ha: Any = collection("ha", "High availability: guests that the cluster keeps running.")
    replication: Any = collection("replication")
    sdn: Any = collection("sdn", "Software-defined networks, for guests.")
    acme: Acme = declare_table(
        Acme, "ACME accounts and DNS plugins, for the certificates of the web interface.", risk_rule="acme"
    )
    step: tuple[SiteStep, ...] = declare_table_array(SiteStep, "Steps of your own, for what no table describes.")
    exclusive: Exclusive = declare_table(
        Exclusive, "The tables whose undescribed objects are removed. Without this table, nothing is removed."
    )
