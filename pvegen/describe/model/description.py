"""The top-level tables of a description.

The tables in this package and in `pvegen.tables` are the only definition of the keys. The converter, the JSON Schema,
`pvegen explain` and the reference in docs/ are all generated from them.

`declare_toml_key` takes a key's value type, its documentation, where its value ends up on the node, and an example.
`derived` documents what happens without the key.
"""

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_table, declare_table_array, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.describe.model.network import Network
from pvegen.describe.model.node import Node
from pvegen.describe.model.source_file import SOURCE_FILE, SourceFile
from pvegen.support.ip_types import IPNetwork
from pvegen.tables import AllTableKeys
from pvegen.tables.accounts.model import LOGIN_KEY, LOGIN_KEY_EXAMPLE

SECONDS = "seconds"


class Cluster(Table):
    """Settings that are the same on every node."""

    name: str = declare_toml_key(
        kinds.CLUSTER_NAME,
        "Name of the cluster. It cannot be changed once the cluster is created.",
        applied_to="`pvecm create <name>`, the folder in `dist/`",
        example='"mypve"',
    )
    target: str = declare_toml_key(
        kinds.TARGET,
        "The system that the nodes run; `pvegen targets` lists them.",
        applied_to="the paths, service names and steps of the scripts",
        example='"alt-p8"',
    )
    domain: str = declare_toml_key(
        kinds.DOMAIN,
        "DNS domain of the nodes.",
        applied_to="`/etc/hosts`: `<address> <node>.<domain> <node>`",
        example='"example.org"',
        default="localdomain",
    )
    timezone: str | None = declare_toml_key(
        kinds.TIMEZONE,
        "The time zone of the nodes, as an IANA name.",
        applied_to="`/etc/localtime`; `/etc/timezone` where the target reads it",
        example='"Europe/Moscow"',
        default=None,
        unmanaged=True,
    )
    names: str = declare_toml_key(
        kinds.make_enum_value_type("hosts", "dns"),
        'How nodes resolve each other\'s names: "hosts" writes a block with all nodes to `/etc/hosts`, and "dns" '
        "only checks their names. All names must resolve before a node enters the cluster. On an "
        "existing member, another node's unresolvable name is only a note, unless `corosync.conf` uses it.",
        applied_to="`/etc/hosts`",
        example='"dns"',
        default="hosts",
    )
    join: str = declare_toml_key(
        kinds.make_enum_value_type("ssh", "api"),
        'How nodes join the cluster: "ssh" works on every target; "api" needs no SSH between the nodes, but '
        "requires Proxmox VE 5.2 or later and the member's root password for each join.",
        applied_to="`pvecm add <member> --use_ssh 1`, or `pvecm add <member> --fingerprint <fingerprint>`",
        example='"api"',
        default="ssh",
    )
    token_coefficient: int | None = declare_toml_key(
        kinds.make_integer_value_type(0, 10000, unit="milliseconds"),
        "The time that corosync adds to its token timeout for each node beyond the second.",
        applied_to="`--token-coefficient` of `pvecm create`, since Proxmox VE 9.1",
        example="125",
        default=None,
        derived="the default of pvecm",
    )
    subscription: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether each node must have a Proxmox VE subscription. Its key is a secret, which `pvegen apply` asks for. "
        "If false, an existing key is left unchanged.",
        applied_to="`pvesh set /nodes/<node>/subscription`, which writes `/etc/subscription` and APT's credentials",
        example="true",
        default=None,
        derived="false",
    )
    commit_scripts: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the complete scripts and their shared code are committed to git. With false, git gets only the files "
        "that a reviewer reads, so that independent changes merge. `pvegen build` writes all of them in either case.",
        applied_to="no script; `.gitignore` and `.gitattributes` in `dist/<cluster>/`",
        example="false",
        default=None,
        derived="true",
    )
    accepted_warnings: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.WARNING_CODE),
        "The warnings that you have read and accept. They are no longer printed, and do not fail `--strict`.",
        applied_to="no script; only the output of pvegen",
        example='["PVE903"]',
        default=(),
    )
    harmless_values: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.ANY_TEXT),
        "Values that look like a password in a text of the description, but that everybody may know, or their lines.",
        applied_to="no script; only the check for passwords",
        example='["changeme"]',
        default=(),
    )


class Time(Table):
    """Time synchronization."""

    servers: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.SERVER),
        "NTP servers. They are added to those that the node has. With chrony, `verify` fails if the node has no "
        "working time source. A node that is listed by its name or address serves the time to the "
        "cluster. If only nodes are listed, they serve their own clock.",
        applied_to="a block of `server` lines in `/etc/chrony.conf` or `/etc/ntpd.conf`",
        example='["10.0.0.1"]',
        default=(),
        derived="the node's own servers",
    )
    disable_other_servers: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether chrony uses only `servers`, without the distribution's pool and the servers from DHCP or `sources.d`. "
        "A `[[file]]` in `sources.d` keeps that directory in use. "
        "`verify` names any other server that it still has. With false, they are enabled again. Other time services "
        "are refused.",
        applied_to="`chrony.conf`: the other `pool`, `server`, `peer` and `sourcedir` lines become comments",
        example="true",
        default=None,
        unmanaged=True,
    )


class Ssh(Table):
    """How administrators log in over SSH, and root from one node to another."""

    trust: str = declare_toml_key(
        kinds.make_enum_value_type("password", "keys"),
        'How a joining node logs in to its member: "password" prompts for the root password, and "keys" uses the '
        "public keys in the [[node]] tables.",
        applied_to="`/root/.ssh/authorized_keys` and `/root/.ssh/known_hosts`, or a prompt of `pvecm add`",
        example='"keys"',
        default="password",
    )
    root_login: str = declare_toml_key(
        kinds.make_enum_value_type("keep", "prohibit-password", "yes"),
        'The PermitRootLogin setting of sshd. Forming a cluster sets it to yes; "keep" restores the previous value. '
        "If you delete another value, a confirmed plan restores the one from before pvegen and pvecm. "
        "A value that would lock out the user who runs the script is left as a manual task.",
        applied_to="`PermitRootLogin` in `sshd_config`",
        example='"prohibit-password"',
        default="keep",
    )
    open_minutes: int = declare_toml_key(
        kinds.make_integer_value_type(1, 120, unit="minutes"),
        "How long `sh <node>.sh admit` allows root to log in with a password, so that other nodes can join through "
        "this one.",
        applied_to="a systemd timer on the node",
        example="15",
        default=15,
    )
    root_keys: tuple[str, ...] = declare_toml_key(
        ListOf(LOGIN_KEY),
        "The SSH public keys that can log in as root on every node. Each may start with options such as `from=`. A key "
        "that you delete is revoked. Keys that were never described stay, unless `[exclusive]` lists `ssh.root_keys`.",
        applied_to="`/etc/pve/priv/authorized_keys`, to which each node's `/root/.ssh/authorized_keys` links",
        example=LOGIN_KEY_EXAMPLE,
        default=(),
    )
    disable_password_login: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether sshd rejects the passwords of all users. Your own `Match` blocks and `admit` can still allow them. "
        "With false, sshd's own configuration applies.",
        applied_to="a block in `sshd_config`: `PasswordAuthentication no`, `KbdInteractiveAuthentication no`",
        example="true",
        default=None,
        derived="false",
    )


class Limits(Table):
    """Timeouts of the node scripts."""

    unit: int = declare_toml_key(
        kinds.make_integer_value_type(1, 3600, unit=SECONDS),
        "The timeout for starting a service.",
        applied_to="`expect_*` of services",
        example="60",
        default=60,
    )
    network: int = declare_toml_key(
        kinds.make_integer_value_type(1, 3600, unit=SECONDS),
        "The timeout for addresses, routes and neighbours to appear after a network restart.",
        applied_to="the bridge step",
        example="60",
        default=60,
    )
    quorum: int = declare_toml_key(
        kinds.make_integer_value_type(1, 3600, unit=SECONDS),
        "The timeout for the cluster to reach quorum and for `/etc/pve` to become writable.",
        applied_to="the create and join steps",
        example="120",
        default=120,
    )
    join: int = declare_toml_key(
        kinds.make_integer_value_type(30, 7200, unit=SECONDS),
        "The timeout after which `pvecm add` is stopped.",
        applied_to="the join step: `timeout`",
        example="600",
        default=600,
    )
    api: int = declare_toml_key(
        kinds.make_integer_value_type(1, 3600, unit=SECONDS),
        "The timeout for a response from the web interface.",
        applied_to="the manager step",
        example="90",
        default=90,
    )
    ssh: int = declare_toml_key(
        kinds.make_integer_value_type(1, 600, unit=SECONDS),
        "The timeout for a response from another node's sshd.",
        applied_to="the trust, create and join steps: `ConnectTimeout` of ssh, `-T` of ssh-keyscan",
        example="10",
        default=10,
    )
    clock: int = declare_toml_key(
        kinds.make_integer_value_type(1, 3600, unit=SECONDS),
        "The maximum clock difference between two nodes, and between a node and chrony's time source.",
        applied_to="the join step, and `verify`",
        example="30",
        default=30,
    )
    password: int = declare_toml_key(
        kinds.make_integer_value_type(10, 3600, unit=SECONDS),
        'The timeout for entering the member\'s root password, with `join = "api"`.',
        applied_to="the join step",
        example="300",
        default=300,
    )


class Link(Table):
    """A corosync link, defined by its network: it uses each node's address in that network."""

    network: IPNetwork = declare_toml_key(
        kinds.NETWORK,
        "Network of the link. Each node must have exactly one address in it.",
        applied_to="`--link<number> <address>` of `pvecm create` and `pvecm add`",
        example='"10.10.10.0/24"',
    )
    number: int | None = declare_toml_key(
        kinds.make_integer_value_type(0, 7),
        "The link number. 0 replaces the default link over the nodes' main addresses.",
        applied_to="`--link<number>`",
        example="1",
        default=None,
        derived="the next free number from 1",
    )
    priority: int | None = declare_toml_key(
        kinds.make_integer_value_type(0, 255),
        "The priority in passive mode. The working link with the highest priority is used.",
        applied_to="`priority=<n>` of `pvecm create`",
        example="20",
        default=None,
        derived="the default of corosync",
    )


FORMAT = 3
"""The only format that is built. The earlier ones are read for `pvegen migrate`, and as a baseline."""


class Description(AllTableKeys):
    """An entire description as written in the file, without derived values."""

    format: int = declare_toml_key(
        kinds.make_integer_value_type(1, FORMAT, error_name="unknown_format"),
        "Version of the description's format. Write 3. Formats 1 and 2 are no longer built: `pvegen migrate` "
        "converts them.",
        applied_to="how pvegen reads the description",
        example="3",
    )
    include: tuple[SourceFile, ...] = declare_toml_key(
        ListOf(SOURCE_FILE),
        "Files with further parts of this description, which several clusters can share. They must be inside this "
        "file's folder. Tables merge and their entries are joined; a value that two files set is an error.",
        applied_to="no script; the included settings count as if this file had them",
        example='["common/people.toml"]',
        default=(),
    )
    cluster: Cluster = declare_table(Cluster, "Settings that are the same on every node.", required=True)
    network: Network = declare_table(Network, "Network settings that all nodes share.")
    time: Time = declare_table(Time, "Time synchronization.")
    ssh: Ssh = declare_table(Ssh, "How administrators log in over SSH, and root from one node to another.")
    limits: Limits = declare_table(Limits, "Timeouts of the node scripts, in seconds.")
    link: tuple[Link, ...] = declare_table_array(
        Link, "Corosync links in addition to the one over the nodes' main addresses."
    )
    node: tuple[Node, ...] = declare_table_array(
        Node, "One table for each node. The first node creates the cluster.", required=True
    )
