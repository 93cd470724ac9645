"""The tables for realms, users and permissions."""

from pvegen.describe.model import kinds, kinds_cluster
from pvegen.describe.model.declarations import Table, declare_optional_key, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.describe.model.options import declare_options, declare_unset
from pvegen.pve import access as pve_access


class Realm(Table):
    """An authentication source, such as Active Directory, LDAP or the nodes' system accounts."""

    FILE = "`/etc/pve/domains.cfg`: "
    OPTIONS = declare_options("realm", "sync")

    name: str = declare_toml_key(
        kinds_cluster.REALM_NAME,
        "The realm name. Users log in as name@realm.",
        applied_to="`<type>: <name>`",
        example='"corp"',
    )
    type: str = declare_toml_key(
        kinds.make_enum_value_type(*pve_access.REALMS),
        "The realm type: Active Directory, LDAP, OpenID Connect, or one of the built-in realms `pam` and `pve`, "
        "which always exist.",
        applied_to="`<type>: <name>`",
        example='"ad"',
    )
    comment: str | None = declare_optional_key(
        kinds_cluster.TEXT, "The name shown in the login dialog.", example='"Our domain"'
    )
    default: bool | None = declare_optional_key(
        kinds.BOOLEAN, "Whether the login dialog preselects this realm.", example="true"
    )
    domain: str | None = declare_optional_key(
        kinds.DOMAIN, "`ad`: the domain.", example='"corp.example.org"', unmanaged=False
    )
    server1: str | None = declare_optional_key(
        kinds.SERVER, "`ad`, `ldap`: the server.", example='"dc1.corp.example.org"', unmanaged=False
    )
    server2: str | None = declare_optional_key(
        kinds.SERVER, "`ad`, `ldap`: the fallback server.", example='"dc2.corp.example.org"'
    )
    port: int | None = declare_optional_key(
        kinds.make_integer_value_type(1, 65535), "`ad`, `ldap`: the servers' port.", example="636"
    )
    mode: str | None = declare_optional_key(
        kinds.make_enum_value_type("ldap", "ldaps", "ldap+starttls"),
        "`ad`, `ldap`: the protocol, which is required; `ldap` sends passwords unencrypted.",
        example='"ldaps"',
        applied_to="`mode`; before PVE 6.2 `secure`",
        unmanaged=False,
    )
    verify: bool | None = declare_optional_key(
        kinds.BOOLEAN, "`ad`, `ldap`: whether to verify the servers' certificates. Required with TLS.", example="true"
    )
    base_dn: str | None = declare_optional_key(
        kinds_cluster.DIRECTORY,
        "`ldap`, optional for `ad`: where in the directory to search for users.",
        example='"ou=people,dc=example,dc=org"',
        unmanaged=False,
    )
    user_attr: str | None = declare_optional_key(
        kinds_cluster.ATTRIBUTE,
        "`ldap`, optional for `ad`: the attribute that holds the login.",
        example='"uid"',
        unmanaged=False,
    )
    bind_dn: str | None = declare_optional_key(
        kinds_cluster.DIRECTORY,
        "`ad`, `ldap`: the account for searches. Its password is not in the description.",
        example='"cn=pve,dc=example,dc=org"',
    )
    filter: str | None = declare_optional_key(
        kinds_cluster.DIRECTORY,
        "`ad`, `ldap`: which users a sync imports.",
        example='"(memberOf=cn=pve,dc=example,dc=org)"',
    )
    case_sensitive: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "`ad`, `ldap`: whether logins are case-sensitive.",
        example="false",
        applied_to="`case-sensitive`",
    )
    sync_time: str | None = declare_optional_key(
        kinds_cluster.TIME,
        "`ad`, `ldap`: time of the daily import of users and groups from the directory.",
        example='"04:00"',
        applied_to="`/etc/pve/jobs.cfg`: `realm-sync: sync-<name>`, `schedule`",
        derived="run `pveum realm sync` manually",
        unmanaged=False,
    )
    sync_scope: str | None = declare_optional_key(
        kinds.make_enum_value_type("users", "groups", "both"),
        "`ad`, `ldap`: what is imported at `sync_time`.",
        example='"users"',
        applied_to="`/etc/pve/jobs.cfg`: `scope`",
        derived="a new sync imports both",
    )
    sync_removes: tuple[str, ...] | None = declare_optional_key(
        ListOf(kinds.make_enum_value_type("acl", "entry", "properties")),
        "`ad`, `ldap`: what to remove for users and groups that no longer exist in the directory: their "
        "permissions (`acl`), the entry itself (`entry`), or locally changed properties (`properties`).",
        example='["acl", "entry"]',
        applied_to="`/etc/pve/jobs.cfg`: `remove-vanished`",
        derived="a new sync removes nothing",
    )
    issuer_url: str | None = declare_optional_key(
        kinds_cluster.WORD,
        "`openid`: the provider.",
        example='"https://login.example.org/realms/main"',
        applied_to="`issuer-url`",
        unmanaged=False,
    )
    client_id: str | None = declare_optional_key(
        kinds_cluster.WORD,
        "`openid`: the client ID at the provider. The client key is not in the description.",
        example='"pve"',
        applied_to="`client-id`",
        unmanaged=False,
    )
    username_claim: str | None = declare_optional_key(
        kinds_cluster.WORD,
        "`openid`: the claim that becomes the user name; cannot be changed later.",
        example='"username"',
        applied_to="`username-claim`",
        unmanaged=False,
    )
    autocreate: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "`openid`: whether a first login creates the user, without permissions.",
        example="true",
    )
    scopes: str | None = declare_optional_key(
        kinds_cluster.LINE, "`openid`: the scopes to request.", example='"email profile"'
    )
    groups_claim: str | None = declare_optional_key(
        kinds_cluster.WORD,
        "`openid`: the claim that lists the user's groups.",
        example='"groups"',
        applied_to="`groups-claim`",
    )
    unset: tuple[str, ...] = declare_unset("default")

    # These keys come from OPTIONS.
    groups_overwrite: bool | None
    sync_attributes: tuple[str, ...] | None
    sync_defaults_remove_vanished: tuple[str, ...] | None
    sync_defaults_scope: str | None
    sync_enable_new: bool | None

    @property
    def is_synced(self) -> bool:
        """Whether the realm has a sync job, or defaults for a manual sync."""
        return any(key == "sync_time" or key.startswith("sync_defaults_") for key in self.list_explicit_keys())

    @property
    def overwrites_groups(self) -> bool:
        """Whether each login replaces all groups of the user."""
        return bool(self.groups_claim and self.groups_overwrite)

    @property
    def removes_properties(self) -> bool:
        """Whether a sync removes those properties of a user that the directory does not have."""
        return "properties" in (*(self.sync_removes or ()), *(self.sync_defaults_remove_vanished or ()))

    @property
    def synced_properties(self) -> set[str]:
        """The properties of a user that `sync_attributes` takes from the directory."""
        return {pair.partition("=")[0] for pair in self.sync_attributes or ()}


class Role(Table):
    """A custom set of privileges, in addition to Proxmox VE's built-in roles."""

    FILE = "`/etc/pve/user.cfg`: "

    name: str = declare_toml_key(kinds_cluster.GROUP_NAME, "The name.", applied_to="`role:`", example='"Operator"')
    privileges: tuple[str, ...] = declare_toml_key(
        ListOf(kinds_cluster.PRIVILEGE, at_least=1),
        "The privileges that the role grants.",
        applied_to="`role:`",
        example='["VM.Audit", "VM.Console", "VM.PowerMgmt"]',
    )


class Group(Table):
    """Users who share permissions."""

    FILE = "`/etc/pve/user.cfg`: "

    name: str = declare_toml_key(kinds_cluster.GROUP_NAME, "The name.", applied_to="`group:`", example='"admins"')
    comment: str | None = declare_optional_key(
        kinds_cluster.TEXT, "A comment.", example='"Who runs the cluster"', applied_to="`group:`"
    )
    unset: tuple[str, ...] = declare_unset("comment")


class User(Table):
    """A person or program that can log in."""

    FILE = "`/etc/pve/user.cfg`: "

    name: str = declare_toml_key(
        kinds_cluster.USER_NAME, "The login, with its realm.", applied_to="`user:`", example='"ivan@corp"'
    )
    groups: tuple[str, ...] | None = declare_optional_key(
        ListOf(kinds_cluster.GROUP_NAME),
        "All groups that the user is in, apart from those that the user's "
        "[realm manages](../../users.md#what-a-sync-changes).",
        example='["admins"]',
        applied_to="`group:`",
    )
    enable: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "Whether the user may log in.",
        example="true",
        applied_to="`user:`",
        derived="a new user is enabled",
    )
    expire: str | None = declare_optional_key(
        kinds_cluster.MOMENT,
        "The date or UTC timestamp at which the account expires. An existing expiry that is less than a day earlier "
        "is kept, because the web interface moves it to midnight.",
        example='"2027-01-31"',
        applied_to="`user:`",
    )
    needs_password: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "For a user of the realm `pve`: whether `verify` fails until the user has a password. Set it to false for "
        "a user who only owns API tokens. An existing password is kept.",
        example="false",
        applied_to="`/etc/pve/priv/shadow.cfg`",
        derived="true, unless the user has a described token",
        unmanaged=False,
    )
    firstname: str | None = declare_optional_key(
        kinds_cluster.TEXT, "First name.", example='"Ivan"', applied_to="`user:`"
    )
    lastname: str | None = declare_optional_key(
        kinds_cluster.TEXT, "Last name.", example='"Petrov"', applied_to="`user:`"
    )
    email: str | None = declare_optional_key(
        kinds_cluster.MAIL, "Email address.", example='"ivan@example.org"', applied_to="`user:`"
    )
    comment: str | None = declare_optional_key(
        kinds_cluster.TEXT, "A comment.", example='"On call"', applied_to="`user:`"
    )
    unset: tuple[str, ...] = declare_unset("expire")


class Token(Table):
    """An API token for a program; `sh <node>.sh secret` creates it and shows its value once."""

    FILE = "`/etc/pve/user.cfg`: "

    user: str = declare_toml_key(
        kinds_cluster.USER_NAME, "The user that owns the token.", applied_to="`token:`", example='"monitor@pve"'
    )
    name: str = declare_toml_key(
        kinds_cluster.TOKEN_NAME,
        "The token name, at least two characters long.",
        applied_to="`token:`",
        example='"prometheus"',
    )
    privsep: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "Privilege separation: whether the token has its own permissions, limited by those of its user. If false, "
        "it has all permissions of its user.",
        example="false",
        applied_to="`token:`",
        derived="a new token has privilege separation",
    )
    expire: str | None = declare_optional_key(
        kinds_cluster.MOMENT,
        "The date or UTC timestamp at which the token expires. An existing expiry that is less than a day earlier is "
        "kept.",
        example='"2027-01-31"',
        applied_to="`token:`",
    )
    comment: str | None = declare_optional_key(
        kinds_cluster.TEXT,
        "A comment, such as the program that uses the token.",
        example='"Prometheus on mon1"',
        applied_to="`token:`",
    )
    unset: tuple[str, ...] = declare_unset("expire")

    def identify(self) -> str:
        """Return the token's full ID."""
        return f"{self.user}!{self.name}"


class Acl(Table):
    """Permissions that grant roles on a path to groups, users or tokens."""

    FILE = "`/etc/pve/user.cfg`: "

    path: str = declare_toml_key(
        kinds_cluster.RIGHTS_PATH,
        "The object path, such as `/vms` or `/storage/data`.",
        applied_to="`acl:`",
        example='"/vms"',
    )
    roles: tuple[str, ...] = declare_toml_key(
        ListOf(kinds_cluster.GROUP_NAME, at_least=1),
        "All roles that the groups, users and tokens have on the path.",
        applied_to="`acl:`",
        example='["PVEVMAdmin"]',
    )
    groups: tuple[str, ...] = declare_optional_key(
        ListOf(kinds_cluster.GROUP_NAME),
        "The groups that get the roles.",
        example='["admins"]',
        applied_to="`acl:`",
        default=(),
        unmanaged=False,
    )
    users: tuple[str, ...] = declare_optional_key(
        ListOf(kinds_cluster.USER_NAME),
        "The users that get the roles.",
        example='["ivan@corp"]',
        applied_to="`acl:`",
        default=(),
        unmanaged=False,
    )
    tokens: tuple[str, ...] = declare_optional_key(
        ListOf(kinds_cluster.TOKEN_ID),
        "The API tokens that get the roles.",
        example='["monitor@pve!prometheus"]',
        applied_to="`acl:`",
        default=(),
        unmanaged=False,
    )
    propagate: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "Whether the permissions also apply to everything below the path.",
        example="false",
        applied_to="`acl:`",
        derived="new permissions propagate",
    )


class Pool(Table):
    """A set of guests and storages with common permissions."""

    FILE = "`/etc/pve/user.cfg`: "

    name: str = declare_toml_key(
        kinds_cluster.POOL_NAME,
        "The pool name. `web/shop` is a pool nested in the pool `web`.",
        applied_to="`pool:`",
        example='"web"',
    )
    comment: str | None = declare_optional_key(
        kinds_cluster.TEXT, "A comment.", example='"The web shop"', applied_to="`pool:`"
    )
    storages: tuple[str, ...] = declare_optional_key(
        ListOf(kinds_cluster.STORAGE_ID),
        "Storages to add to the pool. Its guests, VNets and other storages are left unchanged.",
        example='["data"]',
        applied_to="`pool:`",
        default=(),
        unmanaged=False,
    )
    unset: tuple[str, ...] = declare_unset("comment")
