"""The description, format 1: every key, its kind, its default and what becomes of it.

The tables here and in the modules that are imported are the one place that knows
the keys. Reading (`convert`), the JSON Schema (`schema`) and the reference page
(`docs/description.md`, made by `reference`) are all made from them.
"""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model.access import Acl, Group, Pool, Realm, Role, Token, User
from pvegen.describe.model.ceph import Ceph
from pvegen.describe.model.collections import declare_collection_key as collection
from pvegen.describe.model.declarations import Table, declare_key, declare_table, declare_table_array
from pvegen.describe.model.firewall import Firewall
from pvegen.describe.model.install import Install
from pvegen.describe.model.jobs import Backup, Datacenter
from pvegen.describe.model.kinds import ListOf
from pvegen.describe.model.network import Network
from pvegen.describe.model.node import Node
from pvegen.describe.model.packages import Packages
from pvegen.describe.model.qdevice import Qdevice
from pvegen.describe.model.storage import Storage
from pvegen.describe.model.watch import Watch
from pvegen.describe.model.web import Web

SECONDS = "seconds"


class Cluster(Table):
    """What is the same on every node."""

    name: str = declare_key(
        kinds.CLUSTER_NAME,
        "Name of the cluster. It cannot be changed once the cluster is created.",
        "`pvecm create <name>`, the folder in `dist/`",
        '"mypve"',
    )
    target: str = declare_key(
        kinds.TARGET,
        "The system that the nodes run; `pvegen targets` lists them.",
        "the facts and steps of the scripts",
        '"alt-p8"',
    )
    domain: str = declare_key(
        kinds.DOMAIN,
        "DNS domain of the nodes.",
        "`/etc/hosts`: `<address> <node>.<domain> <node>`",
        '"example.org"',
        default="localdomain",
    )
    timezone: str | None = declare_key(
        kinds.TIMEZONE,
        "Time zone of the nodes, with its name in the IANA database.",
        "`/etc/localtime`; `/etc/timezone` where the target reads it",
        '"Europe/Moscow"',
        default=None,
        unmanaged=True,
    )
    names: str = declare_key(
        kinds.make_choice_kind("hosts", "dns"),
        'How nodes resolve one another\'s names: "hosts" writes a block of all nodes to `/etc/hosts`, '
        '"dns" changes nothing and only checks the names. They must all resolve before a node enters the cluster. '
        "On a member, another node's name that does not resolve is only noted, unless `corosync.conf` uses it.",
        "`/etc/hosts`",
        '"dns"',
        default="hosts",
    )
    join: str = declare_key(
        kinds.make_choice_kind("ssh", "api"),
        'How nodes join: "ssh" works everywhere; "api" needs no ssh between the nodes, but PVE 5.2 or later '
        "and, for each join, root's password of the member.",
        "`pvecm add <member> --use_ssh 1`, or `pvecm add <member> --fingerprint <fingerprint>`",
        '"api"',
        default="ssh",
    )
    token_coefficient: int | None = declare_key(
        kinds.make_integer_kind(0, 10000, "milliseconds"),
        "Time that corosync waits longer for a silent node, for each node beyond two.",
        "`--token-coefficient` of `pvecm create`, from PVE 9.1 on",
        "125",
        default=None,
        derived="pvecm's own",
    )


class Time(Table):
    """Time service."""

    servers: tuple[str, ...] = declare_key(
        ListOf(kinds.SERVER),
        "NTP servers.",
        "a block of `server` lines in `/etc/chrony.conf` or `/etc/ntpd.conf`",
        '["10.0.0.1"]',
        default=(),
        unmanaged=True,
    )


class Ssh(Table):
    """How root logs in from node to node."""

    trust: str = declare_key(
        kinds.make_choice_kind("password", "keys"),
        'How a joining node logs in to its member: "password" asks for root\'s password, '
        '"keys" uses the public keys in the nodes\' tables.',
        "`/root/.ssh/authorized_keys` and `/root/.ssh/known_hosts`, or a question at `pvecm add`",
        '"keys"',
        default="password",
    )
    root_login: str = declare_key(
        kinds.make_choice_kind("keep", "prohibit-password", "yes"),
        "sshd's PermitRootLogin after the cluster is formed (pvecm itself sets it to yes): "
        '"keep" restores the previous value.',
        "`PermitRootLogin` in `sshd_config`",
        '"prohibit-password"',
        default="keep",
    )
    open_minutes: int = declare_key(
        kinds.make_integer_kind(1, 120, "minutes"),
        "How long `sh <node>.sh admit` allows root's password login, so that others can join through this node.",
        "a timer on the node that ends it",
        "15",
        default=15,
    )


class Limits(Table):
    """Time limits of the node scripts."""

    unit: int = declare_key(
        kinds.make_integer_kind(1, 3600, SECONDS),
        "Time limit for the start of a service.",
        "`expect_*` of services",
        "60",
        default=60,
    )
    network: int = declare_key(
        kinds.make_integer_kind(1, 3600, SECONDS),
        "Time limit for addresses, routes and neighbours after a restart of the network.",
        "the bridge step",
        "60",
        default=60,
    )
    quorum: int = declare_key(
        kinds.make_integer_kind(1, 3600, SECONDS),
        "Time limit until the cluster has quorum and `/etc/pve` is writable.",
        "the create and join steps",
        "120",
        default=120,
    )
    join: int = declare_key(
        kinds.make_integer_kind(30, 7200, SECONDS),
        "Time limit for `pvecm add`; then it is stopped.",
        "the join step: `timeout`",
        "600",
        default=600,
    )
    api: int = declare_key(
        kinds.make_integer_kind(1, 3600, SECONDS),
        "Time limit for an answer of the web interface.",
        "the manager step",
        "90",
        default=90,
    )
    ssh: int = declare_key(
        kinds.make_integer_kind(1, 600, SECONDS),
        "Time limit for an answer of another node's sshd.",
        "the trust, create and join steps: `ConnectTimeout` of ssh, `-T` of ssh-keyscan",
        "10",
        default=10,
    )
    clock: int = declare_key(
        kinds.make_integer_kind(1, 3600, SECONDS),
        "Largest difference between the clocks of a joining node and its member.",
        "the join step",
        "30",
        default=30,
    )
    password: int = declare_key(
        kinds.make_integer_kind(10, 3600, SECONDS),
        'Time limit for entering the password of the member\'s root, with `join = "api"`.',
        "the join step",
        "300",
        default=300,
    )


class Link(Table):
    """A corosync link, defined by its network: it uses each node's address in that network."""

    network: Any = declare_key(
        kinds.NETWORK,
        "Network of the link. Each node must have exactly one address in it.",
        "`--link<number> <address>` of `pvecm create` and `pvecm add`",
        '"10.10.10.0/24"',
    )
    number: int | None = declare_key(
        kinds.make_integer_kind(0, 7),
        "Number of the link; 0 replaces the link over the nodes' own addresses.",
        "`--link<number>`",
        "1",
        default=None,
        derived="the next free number from 1",
    )
    priority: int | None = declare_key(
        kinds.make_integer_kind(0, 255),
        "Priority in passive mode: the highest one that works is used.",
        "`priority=<n>` of `pvecm create`",
        "20",
        default=None,
        derived="corosync's",
    )


class Description(Table):
    """A whole description, as the file states it (nothing derived yet)."""

    format: int = declare_key(
        kinds.make_integer_kind(1, 1, code="PVE111"), "Version of the description's format.", "the available keys", "1"
    )
    cluster: Cluster = declare_table(Cluster, "What is the same on every node.", required=True)
    network: Network = declare_table(Network, "What the nodes' networks have in common.")
    time: Time = declare_table(Time, "Time service.")
    ssh: Ssh = declare_table(Ssh, "How root logs in from node to node.")
    limits: Limits = declare_table(Limits, "Time limits of the node scripts, in seconds.")
    link: tuple[Link, ...] = declare_table_array(
        Link, "More cluster links (corosync), in addition to the nodes' own addresses."
    )
    node: tuple[Node, ...] = declare_table_array(
        Node, "One table for each node. The first node creates the cluster.", required=True
    )
    qdevice: Qdevice = declare_table(Qdevice, "The quorum device.")
    install: Install = declare_table(Install, "What only Proxmox VE's installer asks for: `pvegen answer` tells it.")
    packages: Packages = declare_table(Packages, "Where packages come from.")
    web: Web = declare_table(Web, "Who reaches the web interface.")
    watch: Watch = declare_table(Watch, "Nodes that say when they are no longer as described.")
    ceph: Ceph = declare_table(Ceph, "Ceph on the nodes themselves; without this table it is left as it is.")
    storage: tuple[Storage, ...] = declare_table_array(
        Storage, "Storages of the whole cluster. The available keys depend on the type."
    )
    realm: tuple[Realm, ...] = declare_table_array(
        Realm, "Sources of users and their passwords, in addition to Proxmox VE's own `pam` and `pve`."
    )
    role: tuple[Role, ...] = declare_table_array(Role, "Your own sets of privileges.")
    group: tuple[Group, ...] = declare_table_array(Group, "Groups of users with the same permissions.")
    user: tuple[User, ...] = declare_table_array(User, "Users: people and programs that log in.")
    token: tuple[Token, ...] = declare_table_array(Token, "Keys with which programs use the API.")
    pool: tuple[Pool, ...] = declare_table_array(
        Pool, "Groups of guests and storages, to give permissions on them together."
    )
    acl: tuple[Acl, ...] = declare_table_array(Acl, "Who may do what, and where.")
    datacenter: Datacenter = declare_table(Datacenter, "Options of the whole cluster.")
    backup: tuple[Backup, ...] = declare_table_array(Backup, "Backup jobs.")
    firewall: Firewall = declare_table(Firewall, "The firewall of all nodes; without this table it is left as it is.")
    mapping: Any = collection("mapping", "Devices and directories of nodes, for guests.")
    metrics: Any = collection("metrics", "Where the cluster's measurements go.")
    notifications: Any = collection("notifications", "Who is told what.")
    ha: Any = collection("ha", "High availability: guests that the cluster keeps running.")
    replication: Any = collection("replication")
    sdn: Any = collection("sdn", "Software-defined networks, for guests.")
